// Generated from the code by `make reference`; do not edit.
import type { Info } from "./Info";
import type { Row } from "./Row";

/**
 * Changes of hosts, to be applied in the order of the fields. Empty lists are left out.
 */
export type Changes = { 
/**
 * One more than that of the message before.
 */
number: number, 
/**
 * When it was sent.
 */
server_time_ms: number, 
/**
 * Hosts that were forgotten. From here on their indices may stand for others.
 */
gone?: Array<number>, 
/**
 * Hosts that are new, or whose `Info` changed.
 */
hosts?: Array<[number, Info]>, 
/**
 * A row for each host with a newer sample, with the metrics that changed since its last row.
 */
rows?: Array<Row>, 
/**
 * Samples without a row, because a newer one arrived before the batch was sent: index,
 * timestamp and tenths of a percent of CPU.
 */
points?: Array<[number, number, number]>, 
/**
 * `true` when an item of any host came, went or got another state or text. Values do not
 * count.
 */
items_changed?: boolean, };
