/**
 * Suggests the host or label that the user probably meant, after a typo. The functions have no side
 * effects.
 */

const MAX_EDITS = 2;

/** Normalises differences that are hard to see: case, `O` and `0`, and `I`, `l` and `1`. */
const folded = (name: string) => name.toLowerCase().replaceAll('o', '0').replace(/[il]/g, '1');

/**
 * The name with the smallest edit distance to `typed`, if any is close enough. A host name also
 * matches by the part before its first dot, and a label by its value.
 */
export function nearest(typed: string, names: Iterable<string>): string | undefined {
  const wanted = folded(typed);
  let best: string | undefined;
  // Allow fewer edits for short names, or every short name would match every other.
  let max = Math.min(MAX_EDITS, wanted.length >> 1);
  for (const name of names) {
    const whole = folded(name);
    const part = whole.includes('=') ? whole.replace(/.*?=/, '') : whole.replace(/\..*/, '');
    while (max >= 0 && (isNear(wanted, whole, max) || isNear(wanted, part, max))) {
      best = name;
      max -= 1;
    }
    if (max < 0) break;
  }
  return best;
}

/** Whether at most `edits` insertions, deletions, substitutions or swaps turn `a` into `b`. */
function isNear(a: string, b: string, edits: number): boolean {
  if (edits === 0) return a === b;
  if (Math.abs(a.length - b.length) > edits) return false;
  let at = 0;
  while (at < a.length && a[at] === b[at]) at += 1;
  const skipping = (skipA: number, skipB: number) =>
    isNear(a.slice(at + skipA), b.slice(at + skipB), edits - 1);
  const isSwapped = a[at] === b[at + 1] && a[at + 1] === b[at];
  return skipping(1, 1) || skipping(1, 0) || skipping(0, 1) || (isSwapped && skipping(2, 2));
}
