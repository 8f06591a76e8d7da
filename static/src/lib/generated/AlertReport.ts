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
 * The last output of what failed, oldest first. Absent for viewers, as it may hold secrets.
 */
log_lines?: Array<string>, 
/**
 * The last 100 ended episodes of its problem, also under earlier alerts; the latest first.
 */
episodes: Array<AlertEpisode>, 
/**
 * Its last 100 deliveries, the latest first.
 */
deliveries: Array<AlertDelivery>, };
