// Generated from the code by `make reference`; do not edit.
/**
 * A custom metric: a number that a user's script measures.
 */
export type CustomMetric = { 
/**
 * The metric's name: 1–64 ASCII letters, digits, `_`, `-` and `.`.
 */
name: string, 
/**
 * The value, within ±2^53.
 */
value: number, 
/**
 * The unit that is shown after the value, such as `ms`; at most 16 characters.
 */
unit?: string, };
