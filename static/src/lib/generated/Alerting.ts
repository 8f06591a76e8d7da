// Generated from the code by `make reference`; do not edit.
import type { AlertingState } from "./AlertingState";
import type { ChannelStatus } from "./ChannelStatus";
import type { ConfigError } from "./ConfigError";

/**
 * `GET /api/v1/alerting`: the state of the observer, by its heartbeats.
 */
export type Alerting = { 
/**
 * Whether heartbeats arrive.
 */
state: AlertingState, 
/**
 * While it is `off`: when the last heartbeat arrived, if this server received any.
 */
last_sign_ms?: number, 
/**
 * The notification targets in the last heartbeat, with times by the observer's clock.
 * Only admins get `last_failure`.
 */
targets: Array<ChannelStatus>, 
/**
 * The errors in settings files that the last heartbeat reported, if any. Only admins get their
 * `cause`.
 */
mistakes?: Array<ConfigError>, };
