// Generated from the code by `make reference`; do not edit.
/**
 * How many items and lists of one host need attention. The checks that the host runs are not
 * counted as items, but an unknown list of checks is counted.
 */
export type ItemCounts = { 
/**
 * Failed items.
 */
failed: number, 
/**
 * Items with a warning.
 */
warning: number, 
/**
 * Items whose state is unknown, including the items of unknown lists.
 */
unknown: number, 
/**
 * Unknown lists.
 */
unknown_lists: number, };
