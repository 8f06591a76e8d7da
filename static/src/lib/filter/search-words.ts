/**
 * Matches the words that the user types to search for checks, or for items such as containers. When
 * the server searches the items of all hosts, it parses the words in the same way. The functions
 * have no side effects.
 */

import { NEGATION } from './filter';

/**
 * Returns a function that tests texts against `search`. The texts must contain each of its words,
 * but must not contain a word that is prefixed with `-` or `!`.
 */
export function wordsTest(search: string): (texts: readonly (string | undefined)[]) => boolean {
  const words = search.toLowerCase().split(/\s+/);
  const wanted = words.filter((word) => !NEGATION.test(word));
  const excluded = words.filter((word) => NEGATION.test(word) && word.length > 1);
  return (texts) => {
    const all = texts.join(' ').toLowerCase();
    return (
      wanted.every((word) => all.includes(word)) &&
      !excluded.some((word) => all.includes(word.slice(1)))
    );
  };
}
