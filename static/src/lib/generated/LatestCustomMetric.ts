// Generated from the code by `make reference`; do not edit.
/**
 * The last value of a custom metric from a script.
 */
export type LatestCustomMetric = { 
/**
 * The name of the metric. Its series in history is called `figure:<name>`.
 */
name: string, 
/**
 * The value.
 */
value: number, 
/**
 * The unit of the value.
 */
unit?: string, 
/**
 * When the value was measured.
 */
timestamp_ms: number, };
