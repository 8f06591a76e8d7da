// Generated from the code by `make reference`; do not edit.
/**
 * Points of one host, oldest first: a timestamp and tenths of a percent of CPU, then for each
 * further point the milliseconds since the one before and its CPU.
 */
export type Series = Array<number>;
