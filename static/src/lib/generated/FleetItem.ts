// Generated from the code by `make reference`; do not edit.
import type { HostName } from "./HostName";
import type { ItemState } from "./ItemState";
import type { MetricValue } from "./MetricValue";
import type { UnknownReason } from "./UnknownReason";

/**
 * One item of one host.
 */
export type FleetItem = { 
/**
 * The name of the host.
 */
host: HostName, 
/**
 * The kind of the item's list, such as `container`.
 */
kind: string, 
/**
 * The name of the item.
 */
name: string, 
/**
 * The item's current state; absent for an item that has only metrics.
 */
state?: ItemState, 
/**
 * The state in words.
 */
text?: string, 
/**
 * When the item entered its current state, by the host's clock.
 */
since_ms?: number, 
/**
 * Why the item's list is unknown; absent while it is known.
 */
unknown?: UnknownReason, 
/**
 * The item's known metrics, by column name.
 */
values: { [key in string]: MetricValue }, 
/**
 * Named texts that describe the item, such as a container's image.
 */
facts: { [key in string]: string }, };
