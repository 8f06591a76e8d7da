// Generated from the code by `make reference`; do not edit.
/**
 * The values of one sample.
 */
export type SampleValues = { 
/**
 * When the sample was taken, by the host's clock.
 */
timestamp_ms: number, 
/**
 * The sample's sequence number since its tracker started.
 */
sequence?: number, 
/**
 * The values, by metric name.
 */
values: { [key in string]: number }, };
