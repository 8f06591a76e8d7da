// Generated from the code by `make reference`; do not edit.
/**
 * The sparkline points of one host as pairs of numbers, oldest first. The first pair is a
 * timestamp and the CPU usage in tenths of a percent. Each further pair is the milliseconds since
 * the previous point and the CPU usage.
 */
export type Series = Array<number>;
