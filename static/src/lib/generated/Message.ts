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
 * One text frame to the dashboard. `A` is an analysis as it arrived over the bus.
 */
export type Message = { "type": "snapshot" } & Snapshot | { "type": "resumed" } & Resumed | { "type": "changes" } & Changes | { "type": "link", 
/**
 * One more than that of the message before.
 */
number: number, 
/**
 * When it was sent.
 */
server_time_ms: number, 
/**
 * The new state.
 */
link: Link, } | { "type": "history", 
/**
 * One more than that of the message before.
 */
number: number, 
/**
 * When it was sent.
 */
server_time_ms: number, 
/**
 * The new state.
 */
history: History, } | { "type": "pipeline", 
/**
 * One more than that of the message before.
 */
number: number, 
/**
 * When it was sent.
 */
server_time_ms: number, 
/**
 * The new state.
 */
pipeline: Pipeline, } | { "type": "checks", 
/**
 * One more than that of the message before.
 */
number: number, 
/**
 * When it was sent.
 */
server_time_ms: number, 
/**
 * Changes with each vote, so that the dashboard knows when to request the checks again.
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
 * Changes with the display names of checks; absent when no check has one.
 */
names?: number, } | { "type": "alerts" } & Alerts | { "type": "heartbeat", 
/**
 * When it was sent.
 */
server_time_ms: number, } | { "type": "points", 
/**
 * When it was sent.
 */
server_time_ms: number, 
/**
 * For each host its index and its points.
 */
hosts: Array<[number, Series]>, } | { "type": "detail" } & Detail | { "type": "metrics" } & MetricColumns;
