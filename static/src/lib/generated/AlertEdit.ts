// Generated from the code by `make reference`; do not edit.
/**
 * A change of settings that ends an alert.
 */
export type AlertEdit = "threshold" | "delay" | "schedule" | "check" | "removal" | "route" | "unknown";
