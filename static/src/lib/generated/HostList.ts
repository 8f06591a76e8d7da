// Generated from the code by `make reference`; do not edit.
import type { List } from "./List";
import type { MetricValue } from "./MetricValue";
import type { UnknownReason } from "./UnknownReason";

/**
 * The newest list of one kind of a host.
 */
export type HostList = { 
/**
 * The list in its current state. The items of an unknown list, and those that a shortened list
 * left out, have no values and the state `unknown`.
 */
list: List, 
/**
 * When its sample was taken, by the host's clock.
 */
timestamp_ms: number, 
/**
 * Why its items are unknown; absent while they are known.
 */
unknown?: UnknownReason, 
/**
 * `true` when the server made it of `failed_services`, as the host sends no list of services.
 * The history of its items is `failed:<unit>`.
 */
derived?: boolean, 
/**
 * The metrics of its items.
 */
metrics: { [key in string]: MetricValue }, };
