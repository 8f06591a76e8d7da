// Generated from the code by `make reference`; do not edit.
import type { JobRun } from "./JobRun";

/**
 * The last runs of a job.
 */
export type JobRuns = { 
/**
 * The runs, newest first. The job's pings to `/log` are listed among them.
 */
runs: Array<JobRun>, };
