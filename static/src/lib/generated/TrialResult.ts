// Generated from the code by `make reference`; do not edit.
import type { CheckTrial } from "./CheckTrial";

/**
 * The result of a test.
 */
export type TrialResult = { 
/**
 * Whether the test notification was delivered, or the check passed.
 */
ok: boolean, 
/**
 * A status and a short reason.
 */
text: string, 
/**
 * The details, if a check was tested.
 */
check?: CheckTrial, };
