// Generated from the code by `make reference`; do not edit.
import type { PipelineState } from "./PipelineState";

/**
 * Whether analyses arrive. After three seconds without one, the server looks at the queue of
 * measures, and again every three seconds.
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
