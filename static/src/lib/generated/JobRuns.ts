// Generated from the code by `make reference`; do not edit.
import type { JobRun } from "./JobRun";

/**
 * The last runs of a job.
 */
export type JobRuns = { 
/**
 * The newest first, with its pings to `/log`.
 */
runs: Array<JobRun>, };
