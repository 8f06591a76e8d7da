// Generated from the code by `make reference`; do not edit.
import type { PipelineState } from "./PipelineState";

/**
 * Whether analysed samples arrive at the server. When none has arrived for three seconds, the
 * server inspects the broker's queue of measures (samples that wait for an analyzer), and repeats
 * that every three seconds.
 */
export type Pipeline = { 
/**
 * Whether samples from the trackers reach this server, and if not, why.
 */
state: PipelineState, 
/**
 * In the state `flowing`, when analyses began to arrive. Otherwise when the last analysis
 * arrived, or when the server started if none has. Milliseconds since the Unix epoch, by the
 * server's clock.
 */
since_ms: number, 
/**
 * How many measures are in the queue; absent when the server has not seen the queue.
 */
waiting_measures?: number, };
