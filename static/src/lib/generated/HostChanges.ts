// Generated from the code by `make reference`; do not edit.
import type { AlertEntry } from "./AlertEntry";
import type { MovedMetric } from "./MovedMetric";

/**
 * `GET /api/v1/hosts/{host}/changes`.
 */
export type HostChanges = { 
/**
 * The first 100 alerts of any host or check that began in the range, or returned in it.
 */
alerts: Array<AlertEntry>, 
/**
 * The start of the first of each metric's `values`, which is before the range.
 */
start_ms: number, 
/**
 * The time between two values.
 */
step_ms: number, 
/**
 * The highest score first. A metric is left out if it did not move, or has no values before
 * the range.
 */
metrics: Array<MovedMetric>, };
