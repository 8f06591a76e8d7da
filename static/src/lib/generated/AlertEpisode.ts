// Generated from the code by `make reference`; do not edit.
/**
 * A time in which a problem was present.
 */
export type AlertEpisode = { 
/**
 * The id of its alert.
 */
id: string, 
/**
 * When it began.
 */
from_ms: number, 
/**
 * When it ended.
 */
until_ms: number, };
