// Generated from the code by `make reference`; do not edit.
import type { Alerts } from "./Alerts";
import type { Changes } from "./Changes";
import type { Detail } from "./Detail";
import type { History } from "./History";
import type { Link } from "./Link";
import type { MetricColumns } from "./MetricColumns";
import type { Pipeline } from "./Pipeline";
import type { Resumed } from "./Resumed";
import type { Series } from "./Series";
import type { Snapshot } from "./Snapshot";

/**
 * One text frame from the server to the dashboard. `A` is the type of the analysis in a `detail`
 * message.
 */
export type Message = { "type": "snapshot" } & Snapshot | { "type": "resumed" } & Resumed | { "type": "changes" } & Changes | { "type": "link", 
/**
 * The message number, which is the previous number plus one.
 */
number: number, 
/**
 * When the message was sent.
 */
server_time_ms: number, 
/**
 * The new state.
 */
link: Link, } | { "type": "history", 
/**
 * The message number, which is the previous number plus one.
 */
number: number, 
/**
 * When the message was sent.
 */
server_time_ms: number, 
/**
 * The new state.
 */
history: History, } | { "type": "pipeline", 
/**
 * The message number, which is the previous number plus one.
 */
number: number, 
/**
 * When the message was sent.
 */
server_time_ms: number, 
/**
 * The new state.
 */
pipeline: Pipeline, } | { "type": "checks", 
/**
 * The message number, which is the previous number plus one.
 */
number: number, 
/**
 * When the message was sent.
 */
server_time_ms: number, 
/**
 * Changes whenever a location's vote on a check changes, so that the dashboard knows when to
 * request the checks again.
 */
revision: number, 
/**
 * Checks that are up.
 */
up: number, 
/**
 * Checks that are down.
 */
down: number, 
/**
 * Checks that are unknown.
 */
unknown: number, 
/**
 * A hash of the checks' display names, which changes when one of them does; absent when no
 * check has one.
 */
names?: number, } | { "type": "alerts" } & Alerts | { "type": "heartbeat", 
/**
 * When the message was sent.
 */
server_time_ms: number, } | { "type": "points", 
/**
 * When the message was sent.
 */
server_time_ms: number, 
/**
 * The index and the points of each host.
 */
hosts: Array<[number, Series]>, } | { "type": "detail" } & Detail | { "type": "metrics" } & MetricColumns;
