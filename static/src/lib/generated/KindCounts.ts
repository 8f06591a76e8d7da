// Generated from the code by `make reference`; do not edit.
import type { Column } from "./Column";

/**
 * How many items of one kind the fleet has in each state.
 */
export type KindCounts = { 
/**
 * The kind.
 */
kind: string, 
/**
 * The title of this kind, taken from the first list that has one.
 */
title?: string, 
/**
 * The term for a single item, taken from the first list that has one.
 */
item_title?: string, 
/**
 * The metrics that each item has, taken from the first list that has columns.
 */
columns?: Array<Column>, 
/**
 * The fact by which the items are grouped, taken from the first list that names one.
 */
group_by?: string, 
/**
 * Failed items.
 */
failed: number, 
/**
 * Items with a warning.
 */
warning: number, 
/**
 * Items whose state is unknown.
 */
unknown: number, 
/**
 * Items whose state is ok.
 */
ok: number, 
/**
 * Items that have only metrics, and no state.
 */
none: number, 
/**
 * Items that were left out because their lists were too long.
 */
omitted: number, 
/**
 * Hosts with a list of this kind.
 */
lists: number, 
/**
 * Hosts whose list is unknown.
 */
unknown_lists: number, };
