// Generated from the code by `make reference`; do not edit.
import type { FleetMetric } from "./FleetMetric";

/**
 * The metrics that the hosts have now.
 */
export type FleetMetrics = { 
/**
 * Sorted by the number of hosts that have the metric, highest first, and then by name.
 */
metrics: Array<FleetMetric>, 
/**
 * Whether further metrics match.
 */
truncated: boolean, };
