// Generated from the code by `make reference`; do not edit.
import type { Info } from "./Info";
import type { Row } from "./Row";

/**
 * Changes of hosts, to be applied in the order of the fields. Empty lists are left out.
 */
export type Changes = { 
/**
 * The message number, which is the previous number plus one.
 */
number: number, 
/**
 * When the message was sent.
 */
server_time_ms: number, 
/**
 * The indices of the hosts that the server has forgotten. From now on they may be reused for
 * other hosts.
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
 * The sparkline points of samples that got no row, because a newer sample arrived before this
 * message was sent. Each is the host's index, the timestamp, and the CPU usage in tenths of a
 * percent.
 */
points?: Array<[number, number, number]>, 
/**
 * `true` when a container, service or other item of any host appeared, disappeared, or changed
 * its state or text. A change of its metrics does not count.
 */
items_changed?: boolean, };
