// Generated from the code by `make reference`; do not edit.
/**
 * The values of one sample that history did not store.
 */
export type SkippedValues = { 
/**
 * The name of the first of them.
 */
resource: string, 
/**
 * How many there were.
 */
count: number, 
/**
 * When the sample was taken, by the host's clock.
 */
timestamp_ms: number, };
