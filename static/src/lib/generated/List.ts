// Generated from the code by `make reference`; do not edit.
import type { Column } from "./Column";
import type { Item } from "./Item";

/**
 * Things of one kind on a host, such as its containers. An entry of the field `lists` of a
 * measure.
 *
 * A sample without a list of some kind says nothing about that kind.
 */
export type List = { 
/**
 * The kind of the items, such as `container`. It is the first part of their metric names, and
 * has 1–64 ASCII letters, digits, `_`, `-` and `.`.
 */
kind: string, 
/**
 * The heading, such as `Containers`; at most 64 characters. Without one the kind is shown.
 */
title?: string, 
/**
 * The longest time until the next list of this kind, in milliseconds.
 */
every_ms: number, 
/**
 * The metrics that each item has; at most 16.
 */
columns?: Array<Column>, 
/**
 * The items: at most 256, or 1,000 in the list of checks. An item that is not listed counts as
 * gone, unless the list has `error` or `omitted`.
 */
items: Array<Item>, 
/**
 * The host's explanation of why the list cannot be read. The items are then unknown.
 */
error?: string, 
/**
 * How many items were omitted because of a size limit. They are unknown, not gone, unless only
 * stopped containers are omitted.
 */
omitted?: number, 
/**
 * Whether this is the last list of its kind, because its source was removed.
 */
ended?: boolean, 
/**
 * What a person can do to see more, such as starting the inspector; at most 512 characters.
 */
hint?: string, 
/**
 * The key in the items' `facts` by which they are grouped, such as `project`.
 */
group_by?: string, 
/**
 * What alerts call an item, such as `Drive`; at most 64 characters. The default is the kind.
 */
item_title?: string, 
/**
 * In the list of checks: the names of all paused checks, which have no item; at most 100.
 * Absent if they are not known, or are more.
 */
paused?: Array<string>, };
