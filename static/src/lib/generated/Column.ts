// Generated from the code by `make reference`; do not edit.
/**
 * One number of the items of a list.
 */
export type Column = { 
/**
 * The last part of the names of its metrics; written as a kind is, and not `state`.
 */
name: string, 
/**
 * Such as `%`, `B`, `B/s`, `s` or `rpm`; at most 16 characters.
 */
unit?: string, };
