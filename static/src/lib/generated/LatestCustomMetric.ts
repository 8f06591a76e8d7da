// Generated from the code by `make reference`; do not edit.
/**
 * The last value of a custom metric from a script.
 */
export type LatestCustomMetric = { 
/**
 * Its series in history is `figure:<name>`.
 */
name: string, 
/**
 * The value.
 */
value: number, 
/**
 * Its unit.
 */
unit?: string, 
/**
 * When it was measured.
 */
timestamp_ms: number, };
