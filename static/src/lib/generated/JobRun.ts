// Generated from the code by `make reference`; do not edit.
import type { JobOutput } from "./JobOutput";
import type { RunOutcome } from "./RunOutcome";

/**
 * One run of a job, or the output of a ping to `/log`.
 */
export type JobRun = { 
/**
 * The time of the run's first ping, or when the run was expected. It identifies the run.
 */
at_ms: number, 
/**
 * The result of the run.
 */
outcome: RunOutcome, 
/**
 * The time from the run's start to its end.
 */
duration_ms?: number, 
/**
 * The exit status of a failure.
 */
exit_status?: number, 
/**
 * The end of the run's output. Only users with at least the role operator receive it.
 */
output?: JobOutput, };
