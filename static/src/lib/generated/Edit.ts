// Generated from the code by `make reference`; do not edit.
/**
 * Sets or removes one key, or one entry of a list, in the dashboard's settings file.
 */
export type Edit = { 
/**
 * The path of the key, such as `["host", "web-1", "cpu"]`.
 */
path: Array<string>, 
/**
 * If set, `path` must lead to a list, and the edit changes only the list entry that equals
 * this value. With `{}`, the edit appends a new entry.
 */
entry?: unknown, 
/**
 * The complete new value; `null` removes it. `{"hidden": true}` in place of a secret keeps the
 * stored secret.
 */
value: unknown, };
