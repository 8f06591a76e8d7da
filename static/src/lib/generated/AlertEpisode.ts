// Generated from the code by `make reference`; do not edit.
/**
 * One occurrence of an alert's problem.
 */
export type AlertEpisode = { 
/**
 * The id of the alert.
 */
id: string, 
/**
 * When the episode began.
 */
from_ms: number, 
/**
 * When the episode ended.
 */
until_ms: number, };
