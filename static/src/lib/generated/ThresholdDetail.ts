// Generated from the code by `make reference`; do not edit.
import type { EffectiveThreshold } from "./EffectiveThreshold";
import type { HostName } from "./HostName";

/**
 * One threshold, with the values that it inherits and the settings that override it.
 */
export type ThresholdDetail = { 
/**
 * The threshold that applies now.
 */
effective: EffectiveThreshold, 
/**
 * The keys that would apply if the dashboard's setting for this target were removed.
 */
inherited: Record<string, unknown>, 
/**
 * The settings that take precedence over this threshold for some of its hosts or metrics, even
 * after it is changed.
 */
overrides: Array<EffectiveThreshold>, 
/**
 * The number of known hosts in the target's scope.
 */
hosts: number, 
/**
 * The hosts on which an override replaces this threshold entirely.
 */
overridden_hosts: Array<HostName>, 
/**
 * Whether any override covers only some of the target's metrics, such as one disk of `disk:*`.
 */
has_overridden_items: boolean, };
