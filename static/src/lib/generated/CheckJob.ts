// Generated from the code by `make reference`; do not edit.
/**
 * The fields that a job has in addition to the fields of a check.
 */
export type CheckJob = { 
/**
 * The job's schedule and grace time, as a human-readable text.
 */
schedule: string, 
/**
 * Whether the job is paused. Its runs are then recorded, but raise no alerts.
 */
is_paused: boolean, 
/**
 * When its next run is expected; absent while it is down or paused.
 */
next_ms?: number, 
/**
 * When the current run began; absent while the job is not running.
 */
running_since_ms?: number, 
/**
 * The time of its last ping.
 */
pinged_ms?: number, };
