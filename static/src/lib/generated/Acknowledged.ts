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
 * When the user acknowledged the alert.
 */
at_ms: number, 
/**
 * The user's note.
 */
note?: string, };
