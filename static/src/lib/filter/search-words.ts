/** The search of checks and of the items of a list. The server reads that of all items alike. Pure. */

import { NEGATION } from './filter';

/** Returns whether texts have every word of `search`, and none that follows `-` or `!`. */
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
