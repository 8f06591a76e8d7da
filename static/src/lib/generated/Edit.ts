// Generated from the code by `make reference`; do not edit.
/**
 * Sets or removes one key of the page's file.
 */
export type Edit = { 
/**
 * The keys that lead to it, such as `["host", "web-1", "cpu"]`. A list is replaced as a whole.
 */
path: Array<string>, 
/**
 * Its whole new value; `null` removes it. `{"hidden": true}` in place of a secret keeps that.
 */
value: unknown, };
