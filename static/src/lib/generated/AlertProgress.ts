// Generated from the code by `make reference`; do not edit.
import type { Recurrence } from "./Recurrence";

/**
 * How an alert has changed or recurred. Times are milliseconds since the Unix epoch.
 */
export type AlertProgress = { 
/**
 * Orders the messages of one alert: a later message has a higher revision.
 */
revision: number, 
/**
 * The latest revision for which another notification was sent because the problem had become
 * worse, or had lasted a long time.
 */
worse_revision?: number, 
/**
 * If the notification of `worse_revision` was sent because of the problem's duration, how long
 * the current episode had lasted by then.
 */
lasted_ms?: number, 
/**
 * The problem's episodes. Present only once the problem keeps returning.
 */
recurrence?: Recurrence, 
/**
 * Whether the alert ended because its host or job was paused. The `reason` is then
 * `rule_removed`.
 */
paused?: boolean, 
/**
 * Whether the alert ended because its host was marked as often switched off. The `reason` is
 * then `rule_removed`.
 */
expected_offline?: boolean, };
