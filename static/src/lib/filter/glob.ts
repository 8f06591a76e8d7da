/** Patterns with `*`, `?` and braces, as people write them in the filter. Pure. */

/** Braces in a pattern stand for no more texts than this. */
const MAX_ALTERNATIVES = 1_000;

/** Each text that braces stand for: `web-1` and `web-2` for `web-{1,2}`. */
export function withoutBraces(text: string): string[] {
  let all = [text];
  for (;;) {
    const [group, options = ''] = /\{([^{}]*)\}/.exec(all[0] ?? '') ?? [];
    const each = options.split(',');
    if (group === undefined || all.length * each.length > MAX_ALTERNATIVES) return all;
    all = all.flatMap((one) => each.map((option) => one.replace(group, () => option)));
  }
}

/** Whether all of a text fits a pattern with `*` and `?`, in a time that many stars do not multiply. */
export function fitsPattern(pattern: string, text: string): boolean {
  let [at, position] = [0, 0];
  /** The last star, and where the text continues behind what it stands for. */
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
