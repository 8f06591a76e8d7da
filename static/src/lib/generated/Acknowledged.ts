// Generated from the code by `make reference`; do not edit.
/**
 * The acknowledgement of an alert.
 */
export type Acknowledged = { 
/**
 * The name of the user.
 */
by: string, 
/**
 * When.
 */
at_ms: number, 
/**
 * The note of the user.
 */
note?: string, };
