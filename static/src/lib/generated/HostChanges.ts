// Generated from the code by `make reference`; do not edit.
import type { AlertEntry } from "./AlertEntry";
import type { MovedMetric } from "./MovedMetric";

/**
 * `GET /api/v1/hosts/{host}/changes`.
 */
export type HostChanges = { 
/**
 * The first 100 alerts of any host or check that began or recurred in the range.
 */
alerts: Array<AlertEntry>, 
/**
 * The time of the first entry in each metric's `values`. It lies before the requested range.
 */
start_ms: number, 
/**
 * The time between two values.
 */
step_ms: number, 
/**
 * The metrics, the highest score first. A metric is left out if it did not change, or has no
 * values before the range.
 */
metrics: Array<MovedMetric>, };
