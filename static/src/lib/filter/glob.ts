/**
 * Matches and expands the filter's glob patterns, which have `*`, `?` and braces. The functions
 * have no side effects.
 */

/** The maximum number of texts that the braces in a pattern expand to. */
const MAX_ALTERNATIVES = 1_000;

/** Expands braces: `web-{1,2}` yields `web-1` and `web-2`. */
export function withoutBraces(text: string): string[] {
  let all = [text];
  for (;;) {
    const [group, options = ''] = /\{([^{}]*)\}/.exec(all[0] ?? '') ?? [];
    const each = options.split(',');
    if (group === undefined || all.length * each.length > MAX_ALTERNATIVES) return all;
    all = all.flatMap((one) => each.map((option) => one.replace(group, () => option)));
  }
}

/**
 * Whether the whole text matches a pattern with `*` and `?`. It backtracks only to the last star,
 * so many stars do not make it slow.
 */
export function fitsPattern(pattern: string, text: string): boolean {
  let [at, position] = [0, 0];
  /** The index of the last star in the pattern, and the end of the text that it has matched. */
  let [star, behind] = [-1, 0];
  while (position < text.length) {
    const wanted = pattern[at];
    if (wanted === '*') {
      [star, behind] = [at, position];
      at += 1;
    } else if (wanted !== undefined && (wanted === '?' || wanted === text[position])) {
      at += 1;
      position += 1;
    } else if (star >= 0) {
      behind += 1;
      [at, position] = [star + 1, behind];
    } else {
      return false;
    }
  }
  return /^\**$/.test(pattern.slice(at));
}
