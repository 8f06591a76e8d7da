// Generated from the code by `make reference`; do not edit.
import type { Acknowledged } from "./Acknowledged";
import type { AlertDetails } from "./AlertDetails";
import type { AlertItem } from "./AlertItem";
import type { AlertKind } from "./AlertKind";
import type { AlertProgress } from "./AlertProgress";
import type { AlertText } from "./AlertText";
import type { EndReason } from "./EndReason";
import type { HostName } from "./HostName";
import type { Level } from "./Level";

/**
 * An alert, from raised to cleared.
 */
export type AlertEntry = { 
/**
 * Identifies the alert.
 */
id: string, 
/**
 * The host; `resources.pipeline` for the kind `pipeline`, and for a notification target that
 * keeps failing; `resources.checks` for a check and its certificate.
 */
host: HostName, 
/**
 * Such as `cpu`, `disk:/var` or `service:nginx.service`; absent for the whole host.
 */
resource?: string, 
/**
 * The kind of condition.
 */
kind: AlertKind, 
/**
 * The last level while it was raised, if the condition has one.
 */
level?: Level, 
/**
 * Usage at that moment, 0–100, if the condition has one.
 */
percentage?: number, 
/**
 * The values that explain it, and its cause, at that moment.
 */
details?: AlertDetails, 
/**
 * Its cause in words, where no metric explains it. Only admins get that of a
 * notification target.
 */
note?: string, 
/**
 * The collector's description of its item.
 */
item?: AlertItem, 
/**
 * How it has changed or recurred.
 */
progress?: AlertProgress, 
/**
 * The alert in words.
 */
text?: AlertText, 
/**
 * When the condition began.
 */
since_ms: number, 
/**
 * When its last event was published.
 */
timestamp_ms: number, 
/**
 * When it cleared; absent while it is active.
 */
cleared_ms?: number, 
/**
 * Why it cleared; only `recovered` means that the problem is over. Absent while it is active,
 * and in entries stored without a reason.
 */
reason?: EndReason, 
/**
 * How many reminders there were.
 */
repeat?: number, 
/**
 * Who acknowledged it.
 */
acknowledged?: Acknowledged, 
/**
 * When its silence ends; absent when it is not silenced now.
 */
silenced_until_ms?: number, };
