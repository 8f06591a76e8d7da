// Written by `UPDATE_TYPES=1 cargo test -p resources-web types`; do not edit.
import type { FleetMetric } from "./FleetMetric";

/**
 * The metrics that the hosts have now.
 */
export type FleetMetrics = { 
/**
 * Those that most hosts have come first; then by name.
 */
metrics: Array<FleetMetric>, 
/**
 * Whether further metrics match.
 */
truncated: boolean, };
