// Generated from the code by `make reference`; do not edit.
/**
 * Why the items of a list are unknown.
 */
export type UnknownReason = "silent" | "stale" | "error";
