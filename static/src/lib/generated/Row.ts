// Generated from the code by `make reference`; do not edit.
/**
 * Figures of one host: its index, a mask with a bit for each figure that follows, and their
 * values, lowest bit first; `null` for a figure that is now absent.
 *
 * The first row of a host has the whole timestamp, each further one the milliseconds since the row
 * before, if that is not the host's interval. The time of receipt is in milliseconds before the
 * message, if it is more than 150.
 */
export type Row = [index: number, mask: number, ...values: (number | null)[]];
