// Generated from the code by `make reference`; do not edit.
/**
 * The size of a resource such as swap, and how much of it is in use.
 */
export type Usage = { 
/**
 * The total size, in bytes.
 */
total_bytes: number, 
/**
 * The used size, in bytes; at most the total.
 */
used_bytes: number, };
