// Generated from the code by `make reference`; do not edit.
/**
 * The next times of a cron expression.
 */
export type NextRuns = { 
/**
 * The earliest first.
 */
times_ms: Array<number>, };
