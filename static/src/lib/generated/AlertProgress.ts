// Generated from the code by `make reference`; do not edit.
import type { AlertEdit } from "./AlertEdit";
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
 * Whether the alert ended because its host, check or job was paused. The `reason` is then
 * `rule_removed`.
 */
paused?: boolean, 
/**
 * Whether the alert ended because its host was marked as often switched off. The `reason` is
 * then `rule_removed`.
 */
expected_offline?: boolean, 
/**
 * The change of settings that ended the alert. The `reason` is then `rule_removed`, or
 * `recovered` for a check that passes.
 */
edit?: AlertEdit, 
/**
 * Whether nobody has been notified of the alert, because its problem has only returned as
 * before. Its messages travel inside reports, so subscribers of `#.alert` do not see them.
 */
unannounced?: boolean, };
