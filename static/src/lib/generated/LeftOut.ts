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
 * If single values were left out, the name of the first value's metric.
 */
resource?: string, 
/**
 * The number of whole samples that were left out, or the number of values that were left out
 * of the last sample.
 */
count: number, 
/**
 * When a sample or value was last left out.
 */
timestamp_ms: number, };
