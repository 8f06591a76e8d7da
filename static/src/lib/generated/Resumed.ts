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
 * [`PROTOCOL`].
 */
protocol: number, 
/**
 * This run of the server, as the dashboard named it.
 */
session: string, 
/**
 * Number of the last message that the dashboard has.
 */
number: number, 
/**
 * When it was made.
 */
server_time_ms: number, 
/**
 * State of the link to the broker now.
 */
link: Link, 
/**
 * State of history now.
 */
history: History, 
/**
 * State of the way from trackers to this server now.
 */
pipeline: Pipeline, 
/**
 * How many checks have each verdict now.
 */
checks: CheckCounts, };
