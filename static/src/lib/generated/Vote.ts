// Generated from the code by `make reference`; do not edit.
/**
 * What one place says about one check.
 */
export type Vote = "up" | "down" | "cut_off" | "unknown";
