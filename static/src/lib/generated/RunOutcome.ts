// Generated from the code by `make reference`; do not edit.
/**
 * What became of a run.
 */
export type RunOutcome = "running" | "success" | "failure" | "unfinished" | "missed" | "unknown" | "log";
