// Generated from the code by `make reference`; do not edit.
import type { HostName } from "./HostName";
import type { Threshold } from "./Threshold";

/**
 * What a change of one threshold would meet.
 */
export type ThresholdDetail = { 
/**
 * What applies now.
 */
effective: Threshold, 
/**
 * Its keys without the dashboard's entry.
 */
inherited: Record<string, unknown>, 
/**
 * The entries that would still win, on some of its hosts or metrics.
 */
overrides: Array<Threshold>, 
/**
 * How many known hosts its scope has.
 */
hosts: number, 
/**
 * Those on which an override replaces it wholly.
 */
overridden_hosts: Array<HostName>, 
/**
 * Whether an override is for only some of its metrics.
 */
has_overridden_items: boolean, };
