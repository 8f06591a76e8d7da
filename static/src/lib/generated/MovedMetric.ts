// Generated from the code by `make reference`; do not edit.
/**
 * One metric, and how it moved.
 */
export type MovedMetric = { 
/**
 * Its name.
 */
resource: string, 
/**
 * Its unit; empty for a plain number.
 */
unit: string, 
/**
 * The distance from `before` to `peak`, in standard deviations of the day before; at most a
 * million.
 */
score: number, 
/**
 * Its median before the range.
 */
before: number, 
/**
 * Its value in the range that is farthest from that.
 */
peak: number, 
/**
 * Its averages up to the end of the range; `null` in a gap.
 */
values: Array<number | null>, };
