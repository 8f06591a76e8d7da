// Generated from the code by `make reference`; do not edit.
/**
 * The metrics of one host, as an array: the host's index, a mask with one bit for each metric that
 * is included, and then the values of these metrics, lowest bit first. `null` means that a metric
 * is now absent.
 *
 * In a host's first row, the timestamp is absolute. In later rows it is the milliseconds since the
 * previous row's timestamp, and is omitted if that equals the host's interval. The time of receipt
 * is given as milliseconds before the message was sent, and is omitted unless it is more than 150.
 */
export type Row = [index: number, mask: number, ...values: (number | null)[]];
