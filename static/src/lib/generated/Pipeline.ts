// Written by `UPDATE_TYPES=1 cargo test -p resources-web types`; do not edit.
import type { PipelineState } from "./PipelineState";

/**
 * The state of the way from trackers to this server.
 */
export type Pipeline = { 
/**
 * The state of the way from trackers to this server.
 */
state: PipelineState, 
/**
 * Since when analyses arrive, or when the last one did, or the server started: milliseconds
 * since the Unix epoch, UTC, by the server's clock.
 */
since_ms: number, 
/**
 * How many measures are in the queue; absent when the server has not seen the queue.
 */
waiting_measures?: number, };
