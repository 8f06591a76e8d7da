// Generated from the code by `make reference`; do not edit.
/**
 * One metric of one host that would have raised alerts.
 */
export type ReplayedMetric = { 
/**
 * The name of the host.
 */
host: string, 
/**
 * The name of the metric.
 */
metric: string, 
/**
 * How many alerts.
 */
alerts: number, 
/**
 * When the last alert would have been raised.
 */
last_ms: number, };
