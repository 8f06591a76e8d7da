// Generated from the code by `make reference`; do not edit.
import type { AlertEntry } from "./AlertEntry";
import type { Alerting } from "./Alerting";
import type { AlertsStatus } from "./AlertsStatus";

/**
 * `GET /api/v1/alerts`.
 */
export type AlertList = { 
/**
 * Whether the alerts are complete.
 */
status: AlertsStatus, 
/**
 * Whether new alerts would be raised.
 */
alerting: Alerting, 
/**
 * Active ones first, by when they began; then cleared ones, by when they cleared. Both newest
 * first.
 */
alerts: Array<AlertEntry>, 
/**
 * The parameter `before` of the next request; absent when there are no more.
 */
next?: string, };
