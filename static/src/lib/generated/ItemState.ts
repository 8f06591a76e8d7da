// Generated from the code by `make reference`; do not edit.
/**
 * The health of an item. States are ordered from best to worst.
 */
export type ItemState = "ok" | "unknown" | "warning" | "failed";
