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
 * When it was made.
 */
server_time_ms: number, 
/**
 * How many items match, whatever the limit.
 */
total: number, 
/**
 * The first of them by `sort`; then failed, warning, unknown, ok, without a state; then by
 * kind, host and name. With `group` in the request, group after group.
 */
items: Array<FleetItem>, 
/**
 * With `group` in the request, the groups of `items`: that with the worst item first, then by
 * name.
 */
groups: Array<ItemGroup>, 
/**
 * Every host with a matching item, whatever the limit; sorted by name.
 */
hosts: Array<HostName>, 
/**
 * Counts for each kind, sorted by kind. Only `host` and `text` of the request narrow them.
 */
kinds: Array<KindCounts>, 
/**
 * The unknown lists of the requested kinds and hosts, up to the limit.
 */
unknown_lists: Array<UnknownList>, };
