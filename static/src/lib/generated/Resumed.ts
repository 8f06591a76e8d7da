// Generated from the code by `make reference`; do not edit.
import type { CheckCounts } from "./CheckCounts";
import type { History } from "./History";
import type { Link } from "./Link";
import type { Pipeline } from "./Pipeline";

/**
 * The response to a dashboard that was briefly disconnected and has the messages up to `number`.
 */
export type Resumed = { 
/**
 * The version of the protocol, [`PROTOCOL`].
 */
protocol: number, 
/**
 * Identifies this run of the server. It is the same as in the dashboard's `resume` parameter.
 */
session: string, 
/**
 * Number of the last message that the dashboard has.
 */
number: number, 
/**
 * When the message was created.
 */
server_time_ms: number, 
/**
 * The current state of the server's connection to the broker.
 */
link: Link, 
/**
 * The current state of history.
 */
history: History, 
/**
 * Whether samples from the trackers currently reach this server.
 */
pipeline: Pipeline, 
/**
 * How many checks have each verdict now.
 */
checks: CheckCounts, };
