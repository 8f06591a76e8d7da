// Generated from the code by `make reference`; do not edit.
/**
 * The result of a run.
 */
export type RunOutcome = "running" | "success" | "failure" | "unfinished" | "missed" | "unknown" | "log";
