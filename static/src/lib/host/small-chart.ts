/** A few values as a line without axes. Pure. */

/** An SVG path with one unit of width for each value, and a height of 1. `null` is a gap. */
export function pathOf(values: readonly (number | null)[]): string {
  const known = values.filter((value) => value !== null);
  const [low, high] = [Math.min(...known), Math.max(...known)];
  return values
    .map((value, at) => {
      if (value === null) return '';
      const y = high > low ? (high - value) / (high - low) : 0.5;
      const point = `${at + 0.5} ${Number(y.toFixed(3))}`;
      // `h0` draws a dot for a value between two gaps.
      return typeof values[at - 1] === 'number' ? `L${point}` : `M${point}h0`;
    })
    .join('');
}
