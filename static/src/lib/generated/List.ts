// Generated from the code by `make reference`; do not edit.
import type { Column } from "./Column";
import type { Item } from "./Item";

/**
 * Things of one kind on a host, such as its containers. An entry of the field `lists` of a measure.
 *
 * A sample without a list of some kind says nothing about that kind.
 */
export type List = { 
/**
 * The first part of the names of its metrics, such as `container`: 1–64 ASCII letters, digits, `_`,
 * `-` and `.`.
 */
kind: string, 
/**
 * Its heading, such as `Containers`; at most 64 characters. Without one the kind is shown.
 */
title?: string, 
/**
 * The longest time until the next list of this kind, in milliseconds.
 */
every_ms: number, 
/**
 * The numbers that its items have; at most 16.
 */
columns?: Array<Column>, 
/**
 * At most 256, or 1,000 checks. An item that a whole list lacks is gone.
 */
items: Array<Item>, 
/**
 * Why it cannot be read, in the words of its host. Its items are then unknown.
 */
error?: string, 
/**
 * How many items were left out for lack of room. They are unknown, not gone.
 */
omitted?: number, 
/**
 * Whether no further list of this kind will follow, as its source was removed.
 */
ended?: boolean, 
/**
 * What a person can do to see more, such as to start the inspector; at most 512 characters.
 */
hint?: string, 
/**
 * The name of the fact by which its items belong together, such as `project`.
 */
group_by?: string, 
/**
 * What alerts call one of its items, such as `Drive`; at most 64 characters. By default the kind.
 */
item_title?: string, };
