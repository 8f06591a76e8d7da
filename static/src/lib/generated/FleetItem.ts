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
 * Its host.
 */
host: HostName, 
/**
 * The kind of its list.
 */
kind: string, 
/**
 * Its name.
 */
name: string, 
/**
 * Its state as it holds now; absent for an item that only has numbers.
 */
state?: ItemState, 
/**
 * The state in words.
 */
text?: string, 
/**
 * Since when it has its state, by the host's clock.
 */
since_ms?: number, 
/**
 * Why its list is unknown.
 */
unknown?: UnknownReason, 
/**
 * Its known values, by column.
 */
values: { [key in string]: MetricValue }, 
/**
 * Texts that describe it.
 */
facts: { [key in string]: string }, };
