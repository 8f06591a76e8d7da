// Generated from the code by `make reference`; do not edit.
/**
 * The values of one sample that history did not store.
 */
export type SkippedValues = { 
/**
 * The metric name of the first value that was left out.
 */
resource: string, 
/**
 * How many values were left out.
 */
count: number, 
/**
 * When the sample was taken, by the host's clock.
 */
timestamp_ms: number, };
