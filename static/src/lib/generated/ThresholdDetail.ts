// Generated from the code by `make reference`; do not edit.
import type { EffectiveThreshold } from "./EffectiveThreshold";
import type { HostName } from "./HostName";

/**
 * One threshold, with the other entries that a change of it has to take into account.
 */
export type ThresholdDetail = { 
/**
 * What applies now.
 */
effective: EffectiveThreshold, 
/**
 * Its keys without the dashboard's entry.
 */
inherited: Record<string, unknown>, 
/**
 * The entries that would still take precedence, on some of its hosts or metrics.
 */
overrides: Array<EffectiveThreshold>, 
/**
 * How many known hosts its scope has.
 */
hosts: number, 
/**
 * The hosts on which an override replaces it entirely.
 */
overridden_hosts: Array<HostName>, 
/**
 * Whether an override is for only some of its metrics.
 */
has_overridden_items: boolean, };
