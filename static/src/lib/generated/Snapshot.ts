// Generated from the code by `make reference`; do not edit.
import type { CheckCounts } from "./CheckCounts";
import type { History } from "./History";
import type { Info } from "./Info";
import type { Link } from "./Link";
import type { Pipeline } from "./Pipeline";
import type { Row } from "./Row";

/**
 * The whole state.
 */
export type Snapshot = { 
/**
 * [`PROTOCOL`].
 */
protocol: number, 
/**
 * Identifies this run of the server. Numbers of messages and indices of hosts belong to it.
 */
session: string, 
/**
 * Number of the last message whose changes it has.
 */
number: number, 
/**
 * Version of the server.
 */
server_version: string, 
/**
 * When it was made.
 */
server_time_ms: number, 
/**
 * Least time between two `changes`, in milliseconds; 0 if each change is sent at once.
 */
push_interval_ms: number, 
/**
 * The command that adds a host, to be followed by its name; empty if there is none.
 */
add_host_command: string, 
/**
 * State of the link to the broker.
 */
link: Link, 
/**
 * State of history.
 */
history: History, 
/**
 * State of the way from trackers to this server.
 */
pipeline: Pipeline, 
/**
 * How many checks have each verdict.
 */
checks: CheckCounts, 
/**
 * Every host with its index.
 */
hosts: Array<[number, Info]>, 
/**
 * All metrics of each host's row.
 */
rows: Array<Row>, };
