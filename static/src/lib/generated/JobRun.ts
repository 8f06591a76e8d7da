// Generated from the code by `make reference`; do not edit.
import type { JobOutput } from "./JobOutput";
import type { RunOutcome } from "./RunOutcome";

/**
 * One run of a job, or the output of a ping to `/log`.
 */
export type JobRun = { 
/**
 * The time of its first ping, or when it was expected. It identifies the run.
 */
at_ms: number, 
/**
 * What became of it.
 */
outcome: RunOutcome, 
/**
 * From its start to its end.
 */
duration_ms?: number, 
/**
 * The exit status of a failure.
 */
exit_status?: number, 
/**
 * The end of its output. Only operators get it.
 */
output?: JobOutput, };
