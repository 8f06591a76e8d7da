// Generated from the code by `make reference`; do not edit.
import type { AlertEntry } from "./AlertEntry";
import type { Alerting } from "./Alerting";
import type { AlertsStatus } from "./AlertsStatus";
import type { EndReason } from "./EndReason";
import type { HostName } from "./HostName";
import type { Silence } from "./Silence";
import type { StorageProblem } from "./StorageProblem";

/**
 * `{"type":"alerts"}`: how many alerts are active, and the newest of them.
 *
 * After a snapshot this message has no number, and `active` replaces all alerts that the dashboard
 * had. Otherwise it has a number, and the changes since the previous one. The dashboard keeps the
 * newest [`MAX_ACTIVE`], by `since_ms` and then by `id`, and for every host the number of its
 * active alerts.
 */
export type Alerts = { 
/**
 * One more than that of the message before; absent after a snapshot.
 */
number?: number, 
/**
 * When it was sent.
 */
server_time_ms: number, 
/**
 * Whether the alerts are complete.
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
 * Active alerts that are neither acknowledged nor silenced.
 */
count: number, 
/**
 * All active alerts, including acknowledged and silenced ones.
 */
total: number, 
/**
 * The newest active ones, newest first; replaces those that the dashboard had.
 */
active?: Array<AlertEntry>, 
/**
 * Active ones that changed, or that are new among the newest.
 */
changed?: Array<AlertEntry>, 
/**
 * The `id`s of those that cleared.
 */
cleared?: Array<string>, 
/**
 * Why each of `cleared` ended.
 */
reasons?: Array<[string, EndReason]>, 
/**
 * The number of active alerts of each host. After a snapshot it lists every host with any;
 * otherwise the hosts whose number may have changed, also to 0.
 */
hosts?: Array<[HostName, number]>, 
/**
 * The hosts in `hosts` that have an active alert of kind `silent` or `stopped`.
 */
silent?: Array<HostName>, 
/**
 * All paused hosts, about which no alert is raised. After a snapshot it is present if there
 * are any; otherwise when they changed.
 */
paused?: Array<HostName>, 
/**
 * The current silences of each host. After a snapshot it lists every host with any; otherwise
 * the hosts whose silences may have changed, also to none.
 */
silences?: Array<[HostName, Array<Silence>]>, 
/**
 * The silences that wait for an occurrence. After a snapshot it lists every host with any;
 * otherwise the hosts in `silences` that have any.
 */
planned?: Array<[HostName, Array<Silence>]>, };
