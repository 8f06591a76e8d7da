// Generated from the code by `make reference`; do not edit.
import type { RuleText } from "./RuleText";

/**
 * `GET /api/v1/hosts/{host}/rules`.
 */
export type HostRules = { 
/**
 * When alerts of the host are raised.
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
 * When the observer reported them; missing while none has.
 */
timestamp_ms?: number, };
