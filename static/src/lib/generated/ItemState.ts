// Generated from the code by `make reference`; do not edit.
/**
 * How an item is. The worst is the greatest.
 */
export type ItemState = "ok" | "unknown" | "warning" | "failed";
