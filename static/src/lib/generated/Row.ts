// Generated from the code by `make reference`; do not edit.
/**
 * Metrics of one host: its index, a mask with a bit for each metric that follows, and their
 * values, lowest bit first; `null` for a metric that is now absent.
 *
 * The first row of a host has the whole timestamp. Each further row has the milliseconds since the
 * previous row, unless that is the host's interval. The time of receipt is in milliseconds before
 * the message, and is present only if it is more than 150.
 */
export type Row = [index: number, mask: number, ...values: (number | null)[]];
