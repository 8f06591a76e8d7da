// Generated from the code by `make reference`; do not edit.
/**
 * Why history did not store something.
 */
export type LeftOutReason = "too_many_hosts" | "impossible_time" | "too_many_values";
