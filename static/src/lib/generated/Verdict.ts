// Generated from the code by `make reference`; do not edit.
/**
 * The state of a check that its locations agree on.
 */
export type Verdict = "up" | "down" | "unknown";
