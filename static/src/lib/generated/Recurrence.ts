// Generated from the code by `make reference`; do not edit.
/**
 * The episodes of a problem that keeps returning.
 */
export type Recurrence = { 
/**
 * How many episodes there were, including those that had an alert of their own.
 */
episodes: number, 
/**
 * When the first episode began.
 */
first_ms: number, 
/**
 * When the latest episode began.
 */
latest_ms: number, 
/**
 * When the latest episode ended; absent while the problem is present.
 */
ended_ms?: number, };
