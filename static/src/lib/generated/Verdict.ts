// Generated from the code by `make reference`; do not edit.
/**
 * What the places agree on.
 */
export type Verdict = "up" | "down" | "unknown";
