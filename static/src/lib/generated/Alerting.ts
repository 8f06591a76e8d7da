// Generated from the code by `make reference`; do not edit.
import type { AlertingState } from "./AlertingState";
import type { ChannelStatus } from "./ChannelStatus";
import type { ConfigError } from "./ConfigError";
import type { PendingAlert } from "./PendingAlert";

/**
 * `GET /api/v1/alerting`: the state of the observer, according to its heartbeats.
 */
export type Alerting = { 
/**
 * Whether the observer's heartbeats arrive.
 */
state: AlertingState, 
/**
 * When the last heartbeat arrived. Present only while `state` is `off`, and only if this
 * server has received a heartbeat.
 */
last_sign_ms?: number, 
/**
 * The state of the notification channels in the last heartbeat, with times by the observer's
 * clock. Only admins get `last_failure`.
 */
targets: Array<ChannelStatus>, 
/**
 * The errors in settings files that the last heartbeat reported, if any. Only admins get their
 * `cause`.
 */
mistakes?: Array<ConfigError>, 
/**
 * The next alerts about CPU, memory, swap or a disk whose hold time was running at the last
 * heartbeat; at most 32.
 */
pending?: Array<PendingAlert>, };
