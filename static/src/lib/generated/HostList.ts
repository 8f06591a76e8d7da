// Generated from the code by `make reference`; do not edit.
import type { List } from "./List";
import type { MetricValue } from "./MetricValue";
import type { UnknownReason } from "./UnknownReason";

/**
 * A host's newest list of one kind, such as its containers.
 */
export type HostList = { 
/**
 * The list in its current state. The items of an unknown list, and those that a shortened list
 * left out, have no values and the state `unknown`.
 */
list: List, 
/**
 * When the sample with this list was taken, by the host's clock.
 */
timestamp_ms: number, 
/**
 * Why its items are unknown; absent while they are known.
 */
unknown?: UnknownReason, 
/**
 * How many of the items that the list omits have an unknown state. The others are stopped.
 */
unknown_omitted?: number, 
/**
 * `true` when the server derived this list from a sample's `failed_services`, because the host
 * sends no list of services. History stores the items of such a list as the metrics
 * `failed:<unit>`.
 */
derived?: boolean, 
/**
 * The metrics of its items.
 */
metrics: { [key in string]: MetricValue }, };
