// Generated from the code by `make reference`; do not edit.
import type { RuleText } from "./RuleText";

/**
 * The response of `GET /api/v1/hosts/{host}/rules`: the alert rules that apply to one host.
 */
export type HostRules = { 
/**
 * The conditions under which the host raises alerts.
 */
rules: Array<RuleText>, 
/**
 * Which notification channels receive each kind of alert; empty when there is no channel.
 */
notifications: Array<RuleText>, 
/**
 * Whether the host is paused, so that it raises no alert.
 */
paused?: boolean, 
/**
 * When the observer reported these rules; absent until an observer has reported them.
 */
timestamp_ms?: number, };
