// Generated from the code by `make reference`; do not edit.
/**
 * The result of a test notification.
 */
export type TrialResult = { 
/**
 * Whether the test notification was delivered.
 */
ok: boolean, 
/**
 * A status and a short reason.
 */
text: string, };
