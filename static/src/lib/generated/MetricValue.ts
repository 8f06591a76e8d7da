// Generated from the code by `make reference`; do not edit.
/**
 * The value of one metric.
 */
export type MetricValue = { 
/**
 * The value.
 */
value: number, 
/**
 * Such as `%`, `B` or `B/s`; empty for a plain number.
 */
unit: string, };
