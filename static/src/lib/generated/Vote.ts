// Generated from the code by `make reference`; do not edit.
/**
 * What one location reports about one check.
 */
export type Vote = "up" | "down" | "cut_off" | "unknown";
