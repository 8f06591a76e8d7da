// Generated from the code by `make reference`; do not edit.
import type { Recurrence } from "./Recurrence";

/**
 * The course of an alert that has changed or recurred. Times are milliseconds since the Unix epoch.
 */
export type AlertProgress = { 
/**
 * Orders the messages of one alert: a later message has a higher revision.
 */
revision: number, 
/**
 * The last revision that notified because the problem had become worse or lasted longer.
 */
worse_revision?: number, 
/**
 * How long the current episode had lasted when it notified for that reason.
 */
lasted_ms?: number, 
/**
 * Present once the problem keeps returning.
 */
recurrence?: Recurrence, 
/**
 * Whether it ended because its host or job was paused. The `reason` is then `rule_removed`.
 */
paused?: boolean, };
