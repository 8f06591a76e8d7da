// Generated from the code by `make reference`; do not edit.
import type { FleetItem } from "./FleetItem";
import type { HostName } from "./HostName";
import type { ItemGroup } from "./ItemGroup";
import type { KindCounts } from "./KindCounts";
import type { UnknownList } from "./UnknownList";

/**
 * The items of all hosts that match a request.
 */
export type FleetItems = { 
/**
 * When the response was created.
 */
server_time_ms: number, 
/**
 * How many items match, regardless of `limit`.
 */
total: number, 
/**
 * The matching items, up to `limit`, ordered by `sort`. Ties are ordered by state (failed,
 * warning, unknown, ok, none), and then by kind, host and name. If the request has `group`,
 * the items are listed group by group.
 */
items: Array<FleetItem>, 
/**
 * The groups of `items`, if the request has `group`. They are ordered by the state of their
 * worst item, worst first, and then by name.
 */
groups: Array<ItemGroup>, 
/**
 * Every host with a matching item, regardless of `limit`; sorted by name.
 */
hosts: Array<HostName>, 
/**
 * Counts for each kind, sorted by kind. The parameters `kind` and `state` do not affect them.
 */
kinds: Array<KindCounts>, 
/**
 * The unknown lists of the requested kinds and hosts, up to `limit`.
 */
unknown_lists: Array<UnknownList>, };
