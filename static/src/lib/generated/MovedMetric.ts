// Generated from the code by `make reference`; do not edit.
/**
 * One metric, and how much it changed.
 */
export type MovedMetric = { 
/**
 * The name of the metric.
 */
resource: string, 
/**
 * The metric's unit; empty for a plain number.
 */
unit: string, 
/**
 * The distance from `before` to `peak`, in standard deviations of the day before; at most a
 * million.
 */
score: number, 
/**
 * The metric's median just before the range.
 */
before: number, 
/**
 * The value within the range that is farthest from `before`.
 */
peak: number, 
/**
 * The metric's averages, one for each step from `start_ms` to the end of the range; `null` in
 * a gap.
 */
values: Array<number | null>, };
