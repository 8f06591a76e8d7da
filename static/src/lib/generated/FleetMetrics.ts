// Generated from the code by `make reference`; do not edit.
import type { FleetMetric } from "./FleetMetric";

/**
 * The metrics that the hosts have now.
 */
export type FleetMetrics = { 
/**
 * The metrics that most hosts have come first; then by name.
 */
metrics: Array<FleetMetric>, 
/**
 * Whether further metrics match.
 */
truncated: boolean, };
