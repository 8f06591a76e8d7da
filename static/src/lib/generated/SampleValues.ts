// Generated from the code by `make reference`; do not edit.
/**
 * The values of one sample.
 */
export type SampleValues = { 
/**
 * When its host took it, by its own clock.
 */
timestamp_ms: number, 
/**
 * Its number in the run of its tracker.
 */
sequence?: number, 
/**
 * By the names of their metrics.
 */
values: { [key in string]: number }, };
