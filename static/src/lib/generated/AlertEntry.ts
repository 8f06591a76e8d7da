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
 * The host that the alert is about. It is `resources.pipeline` for the kind `pipeline` and for
 * a notification channel that keeps failing, and `resources.checks` for a check or its
 * certificate.
 */
host: HostName, 
/**
 * What the alert is about, such as `cpu`, `disk:/var` or `service:nginx.service`. Absent for
 * an alert about the whole host.
 */
resource?: string, 
/**
 * The kind of condition.
 */
kind: AlertKind, 
/**
 * The last level while the alert was active, if the condition has a level.
 */
level?: Level, 
/**
 * The last usage while the alert was active, 0–100, if the condition is about a usage.
 */
percentage?: number, 
/**
 * The last values that explained the alert while it was active, and its cause.
 */
details?: AlertDetails, 
/**
 * The alert's cause in words, where no metric explains it. For a failing notification channel,
 * only admins get this field.
 */
note?: string, 
/**
 * The collector's description of the container, service, drive or other item that the alert is
 * about.
 */
item?: AlertItem, 
/**
 * How the alert has changed or recurred.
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
 * When the alert's last event was published.
 */
timestamp_ms: number, 
/**
 * When the alert cleared; absent while it is active.
 */
cleared_ms?: number, 
/**
 * Why the alert cleared; only `recovered` means that the problem is over. Absent while it is
 * active, and in entries stored without a reason.
 */
reason?: EndReason, 
/**
 * How many reminders there were.
 */
repeat?: number, 
/**
 * Who acknowledged the alert, and when.
 */
acknowledged?: Acknowledged, 
/**
 * When the alert's silence ends; absent when the alert is not silenced now.
 */
silenced_until_ms?: number, };
