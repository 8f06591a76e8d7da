// Generated from the code by `make reference`; do not edit.
/**
 * A key before and after a change; `null` where it was not set.
 */
export type Changed = { 
/**
 * The path of the key.
 */
path: Array<string>, 
/**
 * The former value.
 */
before: unknown, 
/**
 * The new value.
 */
after: unknown, };
