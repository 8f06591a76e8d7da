// Generated from the code by `make reference`; do not edit.
/**
 * The result of a trial.
 */
export type TrialResult = { 
/**
 * Whether it succeeded.
 */
ok: boolean, 
/**
 * A status and a short reason.
 */
text: string, };
