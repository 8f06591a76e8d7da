// Generated from the code by `make reference`; do not edit.
import type { LeftOutReason } from "./LeftOutReason";

/**
 * Samples or values of one host that history did not store.
 */
export type LeftOut = { 
/**
 * The name of the host.
 */
host: string, 
/**
 * Why they were not stored.
 */
reason: LeftOutReason, 
/**
 * For single values, the name of the first one.
 */
resource?: string, 
/**
 * How many whole samples, or how many values of the last sample.
 */
count: number, 
/**
 * When it last happened.
 */
timestamp_ms: number, };
