// Generated from the code by `make reference`; do not edit.
import type { AlertEntry } from "./AlertEntry";
import type { Alerting } from "./Alerting";
import type { AlertsStatus } from "./AlertsStatus";

/**
 * `GET /api/v1/alerts`.
 */
export type AlertList = { 
/**
 * Whether the server knows all alerts, and can store them.
 */
status: AlertsStatus, 
/**
 * Whether new alerts would be raised.
 */
alerting: Alerting, 
/**
 * First the active alerts, sorted by when they began, and then the cleared alerts, sorted by
 * when they cleared. Both groups have the newest first.
 */
alerts: Array<AlertEntry>, 
/**
 * Pass this as the parameter `before` to get the next page; absent on the last page.
 */
next?: string, };
