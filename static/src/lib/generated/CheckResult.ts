// Generated from the code by `make reference`; do not edit.
import type { Verdict } from "./Verdict";

/**
 * One attempt of a check, or a change of its verdict. If several locations run the check, one
 * result covers one attempt at each of them.
 */
export type CheckResult = { 
/**
 * When the attempt began, or the verdict changed.
 */
at_ms: number, 
/**
 * What the locations agreed on.
 */
verdict: Verdict, 
/**
 * The median response time of the locations that agreed.
 */
duration_ms?: number, };
