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
 * Changes only the entry of the list at `path` that equals this one. `{}` adds an entry at the
 * end.
 */
entry?: unknown, 
/**
 * The complete new value; `null` removes it. `{"hidden": true}` in place of a secret keeps the
 * stored secret.
 */
value: unknown, };
