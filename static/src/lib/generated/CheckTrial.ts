// Generated from the code by `make reference`; do not edit.
import type { Verdict } from "./Verdict";

/**
 * The result of running a check once, before it is saved.
 */
export type CheckTrial = { 
/**
 * Whether the target is up.
 */
verdict: Verdict, 
/**
 * The cause of a failure, or a warning.
 */
cause: string | null, 
/**
 * The response time, or else how long the attempt took.
 */
duration_us: number, 
/**
 * When the domain of a domain check expires.
 */
expires_ms: number | null, 
/**
 * The scheme with which the target responds, if the check has the wrong one.
 */
other_scheme: string | null, 
/**
 * The key without which the check cannot run.
 */
needs: string | null, };
