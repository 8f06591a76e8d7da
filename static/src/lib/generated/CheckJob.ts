// Generated from the code by `make reference`; do not edit.
/**
 * What a job has beside the fields of any check.
 */
export type CheckJob = { 
/**
 * Its schedule and grace time in words.
 */
schedule: string, 
/**
 * Whether its runs are only recorded.
 */
is_paused: boolean, 
/**
 * When its next run is expected; absent while it is down or paused.
 */
next_ms?: number, 
/**
 * When the run began that is under way.
 */
running_since_ms?: number, 
/**
 * The time of its last ping.
 */
pinged_ms?: number, };
