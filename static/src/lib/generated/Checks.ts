// Generated from the code by `make reference`; do not edit.
import type { Check } from "./Check";

/**
 * All checks.
 */
export type Checks = { 
/**
 * Sorted by name.
 */
checks: Array<Check>, };
