// Generated from the code by `make reference`; do not edit.
/**
 * Why history did not store a value.
 */
export type SkipReason = "no_room" | "too_large";
