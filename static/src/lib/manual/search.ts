/**
 * Searches the manual's sections. MiniSearch scores each term, and this module combines the scores.
 */

import MiniSearch, { type SearchResult } from 'minisearch';
import { stem, synonyms, words } from './terms';

export interface Section {
  readonly page: string;
  /** The title of the page. */
  readonly title: string;
  /** Empty for the beginning of a page. */
  readonly anchor: string;
  readonly heading: string;
  /**
   * Extra search words. A page's first section also has the page's line in the table of contents.
   */
  readonly keywords: string;
  readonly text: string;
  readonly isGenerated: boolean;
}

export interface Result {
  readonly section: Section;
  /** An excerpt, in which plain and matching parts alternate. */
  readonly snippet: readonly string[];
}

const MAX_RESULTS = 10;
const MAX_QUERY_WORDS = 24;
const SNIPPET_WORDS = 32;

/** How many of the best sections are ranked again by `phraseFactor`. */
const CANDIDATES = 25;

/**
 * Joins a section into one indexed field, and repeats the heading and keywords to give them more
 * weight. If the heading were a separate field, a common word would count as rare there, because
 * few headings contain it.
 */
const indexedText = ({ heading, keywords, title, text }: Section) =>
  `${`${heading} ${keywords} `.repeat(3)} ${title} ${text}`;

/** The weights of matches other than the word itself. */
const SYNONYM = 0.7;
const PREFIX = 0.5;
const TYPO = 0.7;

/** The weight of a word that only another section of the same page has. */
const ELSEWHERE_ON_PAGE = 0.25;

/**
 * The maximum bonuses: for a heading that consists of the query's words, and for a text in which
 * these words are adjacent.
 */
const WHOLE_HEADING = 0.5;
const ALL_ADJACENT = 0.3;

/**
 * The exponent for each word's score. It is below 1, so that a section with all the words beats one
 * that repeats a single word.
 */
const ROOT = 0.8;

/** The factor for flags, keys and pasted messages that occur in a section exactly as typed. */
const VERBATIM = 2;

/** Applied for each better result from the same page, so that one page does not fill the list. */
const REPEATED_PAGE = 0.9;

function weightOf({ page, isGenerated }: Section): number {
  if (isGenerated || page.startsWith('internals/')) return 0.4;
  return page.startsWith('reference/') ? 0.55 : 1;
}

const termsOf = (text: string) => words(text).map(stem);
const bestFirst = (a: { score: number }, b: { score: number }) => b.score - a.score;

/** The matches and scores of one word of a query. */
interface Match {
  /** The word's stem, and those of its synonyms, completions or correction. */
  readonly terms: Set<string>;
  readonly bySection: Map<Section, number>;
  readonly byPage: Map<string, number>;
}

export class ManualSearch {
  readonly #sections: readonly Section[];
  readonly #index = new MiniSearch({
    fields: ['text'],
    tokenize: words,
    processTerm: stem,
    searchOptions: {
      bm25: { k: 1.5, b: 0.5, d: 0 },
      weights: { prefix: 1, fuzzy: 1 },
      tokenize: (term) => [term],
      processTerm: (term) => term,
    },
  });

  constructor(sections: readonly Section[]) {
    this.#sections = sections;
    this.#index.addAll(sections.map((section, id) => ({ id, text: indexedText(section) })));
  }

  find(query: string): Result[] {
    const typed = [...new Set(words(query))].slice(0, MAX_QUERY_WORDS);
    const matches = typed.map((word, i) => this.#match(word, i === typed.length - 1));
    const found = new Set(matches.flatMap(({ bySection }) => [...bySection.keys()]));
    const candidates = [...found]
      .map((section) => ({ section, score: wordScore(section, matches) * weightOf(section) }))
      .sort(bestFirst)
      .slice(0, CANDIDATES);
    for (const one of candidates) one.score *= phraseFactor(one.section, query, matches);

    const seen = new Map<string, number>();
    for (const one of candidates.sort(bestFirst)) {
      const before = seen.get(one.section.page) ?? 0;
      seen.set(one.section.page, before + 1);
      one.score *= REPEATED_PAGE ** before;
    }
    const terms = new Set(matches.flatMap((match) => [...match.terms]));
    return candidates
      .sort(bestFirst)
      .slice(0, MAX_RESULTS)
      .map(({ section }) => ({ section, snippet: snippetOf(section.text, terms) }));
  }

  /** The weight that BM25 gives a term which occurs in `count` sections. */
  #rarity(count: number): number {
    return Math.log(1 + (this.#sections.length - count + 0.5) / (count + 0.5));
  }

  #match(word: string, isLast: boolean): Match {
    const match: Match = { terms: new Set(), bySection: new Map(), byPage: new Map() };
    const keepBest = <Key>(scores: Map<Key, number>, key: Key, score: number) =>
      scores.set(key, Math.max(scores.get(key) ?? 0, score));
    const add = (hits: SearchResult[], weight: number) => {
      for (const { id, score, terms } of hits) {
        const section = this.#sections[id as number];
        if (section === undefined) continue;
        keepBest(match.bySection, section, weight * score);
        keepBest(match.byPage, section.page, weight * score);
        for (const term of terms) match.terms.add(term);
      }
    };

    const term = stem(word);
    const variants = [term, ...synonyms(term)].map((one) => this.#index.search(one));
    // Weigh a word and its synonyms as one term, so that a rare synonym does not outscore the typed
    // word. The typed word keeps most of its own weight, because it is the more exact match.
    const meaning = this.#rarity(new Set(variants.flat().map(({ id }) => id as number)).size);
    variants.forEach((hits, i) => {
      const share = meaning / this.#rarity(hits.length);
      add(hits, i === 0 ? share ** 0.2 : SYNONYM * share);
    });
    if (isLast && match.terms.size === 0) add(this.#index.search(word, { prefix: true }), PREFIX);
    if (match.terms.size === 0 && word.length > 3) {
      const distances = word.length > 5 ? [1, 2] : [1];
      const [nearest] = distances.flatMap((fuzzy) => this.#index.search(term, { fuzzy }));
      add(this.#index.search(nearest?.terms[0] ?? ''), TYPO);
    }
    return match;
  }
}

function wordScore(section: Section, matches: readonly Match[]): number {
  const roots = matches.map(({ bySection, byPage }) => {
    const elsewhere = ELSEWHERE_ON_PAGE * (byPage.get(section.page) ?? 0);
    return ((bySection.get(section) ?? 0) + elsewhere) ** ROOT;
  });
  return roots.reduce((sum, root) => sum + root, 0) ** (1 / ROOT);
}

/**
 * The score factor for a section whose heading matches the query, or whose text has it as a phrase.
 */
function phraseFactor(section: Section, query: string, matches: readonly Match[]): number {
  const heading = termsOf(section.heading);
  const asked = heading.filter((term) => matches.some(({ terms }) => terms.has(term)));

  const text = `${section.heading} ${section.keywords} ${section.text}`;
  const all = termsOf(text);
  const pairs = matches
    .slice(1)
    .filter(({ terms }, i) =>
      all.some((term, at) => terms.has(term) && matches[i]?.terms.has(all[at - 1] ?? '')),
    );

  const phrase = query.trim().toLowerCase();
  const isVerbatim =
    (/[_-]/.test(phrase) || matches.length > 2) && text.toLowerCase().includes(phrase);
  return (
    (1 + (WHOLE_HEADING * asked.length) / Math.max(heading.length, matches.length)) *
    (1 + (ALL_ADJACENT * pairs.length) / Math.max(1, matches.length - 1)) *
    (isVerbatim ? VERBATIM : 1)
  );
}

/** The excerpt of `text` that contains the most distinct `terms`. */
function snippetOf(text: string, terms: ReadonlySet<string>): string[] {
  const all = text.split(' ');
  const hits = all.map((word) => termsOf(word).find((term) => terms.has(term)));
  const count = (from: number) =>
    new Set(hits.slice(from, from + SNIPPET_WORDS).filter(Boolean)).size;
  let start = 0;
  hits.forEach((hit, at) => {
    const from = Math.max(0, at - SNIPPET_WORDS / 4);
    if (hit !== undefined && count(from) > count(start)) start = from;
  });

  const parts = [];
  let plain = start > 0 ? '… ' : '';
  all.slice(start, start + SNIPPET_WORDS).forEach((word, at) => {
    if (hits[start + at] === undefined) {
      plain += `${word} `;
    } else {
      parts.push(plain, word);
      plain = ' ';
    }
  });
  parts.push(start + SNIPPET_WORDS < all.length ? `${plain}…` : plain);
  return parts;
}
