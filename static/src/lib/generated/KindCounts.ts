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
 * The title of the first list that has one.
 */
title?: string, 
/**
 * What one item is called, of the first list that says so.
 */
item_title?: string, 
/**
 * The columns of the first list that has any.
 */
columns?: Array<Column>, 
/**
 * The fact by which its items belong together, of the first list that names one.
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
 * Items that work.
 */
ok: number, 
/**
 * Items that only have numbers.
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
