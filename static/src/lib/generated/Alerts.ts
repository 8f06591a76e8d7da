// Generated from the code by `make reference`; do not edit.
import type { AlertEntry } from "./AlertEntry";
import type { Alerting } from "./Alerting";
import type { AlertsStatus } from "./AlertsStatus";
import type { EndReason } from "./EndReason";
import type { HostName } from "./HostName";
import type { HostStatus } from "./HostStatus";
import type { Silence } from "./Silence";
import type { StorageProblem } from "./StorageProblem";

/**
 * `{"type":"alerts"}`: how many alerts are active, and the newest of them.
 *
 * After a snapshot this message has no number, and `active` replaces all alerts that the dashboard
 * had. Otherwise the message has a number, and contains the changes since the previous `alerts`
 * message. The dashboard keeps the newest [`MAX_ACTIVE`] alerts, ordered by `since_ms` and then by
 * `id`. It also keeps the number of active alerts of every host.
 */
export type Alerts = { 
/**
 * The message number, which is the previous number plus one; absent after a snapshot.
 */
number?: number, 
/**
 * When the message was sent.
 */
server_time_ms: number, 
/**
 * Whether the server knows all alerts, and can store them.
 */
status: AlertsStatus, 
/**
 * Whether new alerts would be raised.
 */
alerting: Alerting, 
/**
 * What is wrong with the server's own disk and files.
 */
storage?: Array<StorageProblem>, 
/**
 * The number of active alerts that are neither acknowledged nor silenced.
 */
count: number, 
/**
 * The number of all active alerts, including acknowledged and silenced ones.
 */
total: number, 
/**
 * The newest active alerts, newest first. They replace all alerts that the dashboard had.
 */
active?: Array<AlertEntry>, 
/**
 * The active alerts that changed, or that were not among the newest before.
 */
changed?: Array<AlertEntry>, 
/**
 * The `id`s of the alerts that cleared.
 */
cleared?: Array<string>, 
/**
 * Why each alert in `cleared` ended.
 */
reasons?: Array<[string, EndReason]>, 
/**
 * The number of active alerts of each host. After a snapshot, this lists every host that has
 * alerts. Otherwise it lists the hosts whose number may have changed, including changes to 0.
 */
hosts?: Array<[HostName, number]>, 
/**
 * The hosts in `hosts` that have an active alert of kind `silent` or `stopped`.
 */
silent?: Array<HostName>, 
/**
 * The status of the hosts in `hosts`. A host is left out if none of its alerts is failing now.
 */
statuses?: Array<[HostName, HostStatus]>, 
/**
 * All paused hosts, about which no alert is raised. After a snapshot, this field is present if
 * any host is paused. Otherwise it is present if the paused hosts have changed.
 */
paused?: Array<HostName>, 
/**
 * The current silences of each host. After a snapshot, this lists every host that has
 * silences. Otherwise it lists the hosts whose silences may have changed, including hosts that
 * now have none.
 */
silences?: Array<[HostName, Array<Silence>]>, 
/**
 * The planned silences, whose next occurrence has not begun. After a snapshot, this lists
 * every host that has planned silences. Otherwise it lists only hosts that are also in
 * `silences`.
 */
planned?: Array<[HostName, Array<Silence>]>, };
