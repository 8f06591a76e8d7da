// Generated from the code by `make reference`; do not edit.
/**
 * A figure that a script of the user measures.
 */
export type Figure = { 
/**
 * 1–64 ASCII letters, digits, `_`, `-` and `.`.
 */
name: string, 
/**
 * Within ±2^53.
 */
value: number, 
/**
 * Shown behind the value, such as `ms`; at most 16 characters.
 */
unit?: string, };
