// Generated from the code by `make reference`; do not edit.
import type { AlertDelivery } from "./AlertDelivery";
import type { AlertEntry } from "./AlertEntry";
import type { AlertEpisode } from "./AlertEpisode";

/**
 * `GET /api/v1/alerts/{id}`.
 */
export type AlertReport = { 
/**
 * The alert.
 */
alert: AlertEntry, 
/**
 * The last log lines of whatever failed, such as a service, oldest first. Absent for viewers,
 * because the lines may contain secrets.
 */
log_lines?: Array<string>, 
/**
 * The last 100 finished episodes of the same problem, including episodes of earlier alerts;
 * the latest first.
 */
episodes: Array<AlertEpisode>, 
/**
 * The last 100 deliveries of notifications about this alert, the latest first.
 */
deliveries: Array<AlertDelivery>, };
