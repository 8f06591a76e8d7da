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
 * The last revision that caused a notification because the problem had become worse or had
 * lasted longer.
 */
worse_revision?: number, 
/**
 * How long the current episode had lasted, if its duration caused that notification.
 */
lasted_ms?: number, 
/**
 * Present once the problem keeps returning.
 */
recurrence?: Recurrence, 
/**
 * Whether the alert ended because its host or job was paused. The `reason` is then
 * `rule_removed`.
 */
paused?: boolean, };
