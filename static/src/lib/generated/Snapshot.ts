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
 * The version of the protocol, [`PROTOCOL`].
 */
protocol: number, 
/**
 * Identifies this run of the server. Message numbers and host indices are valid only within
 * one run.
 */
session: string, 
/**
 * The number of the last message whose changes this snapshot includes.
 */
number: number, 
/**
 * Version of the server.
 */
server_version: string, 
/**
 * When the message was created.
 */
server_time_ms: number, 
/**
 * The minimum time between two `changes` messages, in milliseconds; 0 if each change is sent
 * at once.
 */
push_interval_ms: number, 
/**
 * The command that adds a host, to be followed by the host's name; empty if there is none.
 */
add_host_command: string, 
/**
 * The state of the server's connection to the broker.
 */
link: Link, 
/**
 * State of history.
 */
history: History, 
/**
 * Whether samples from the trackers reach this server.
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
 * A complete row of metrics for each host.
 */
rows: Array<Row>, };
