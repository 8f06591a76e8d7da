// Generated from the code by `make reference`; do not edit.
/**
 * How heavily a resource is used.
 */
export type Level = "LOW" | "MEDIUM" | "HIGH";
