// Generated from the code by `make reference`; do not edit.
/**
 * The items and lists of one host that need attention. Its checks do not count, but their list
 * does.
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
 * Items whose state is unknown, also those of unknown lists.
 */
unknown: number, 
/**
 * Unknown lists.
 */
unknown_lists: number, };
