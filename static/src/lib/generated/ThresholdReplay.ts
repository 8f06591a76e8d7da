// Generated from the code by `make reference`; do not edit.
import type { ReplayedMetric } from "./ReplayedMetric";

/**
 * The alerts that a threshold would have raised, and how much history that count is based on.
 */
export type ThresholdReplay = { 
/**
 * The start of the replayed period.
 */
from_ms: number, 
/**
 * The end of the replayed period.
 */
to_ms: number, 
/**
 * The resolution. The start and the end of each problem may be wrong by this much.
 */
step_ms: number, 
/**
 * How many alerts would have been raised.
 */
alerts: number, 
/**
 * The total time for which these alerts would have been active.
 */
raised_ms: number, 
/**
 * How often the threshold was exceeded for too short a time to raise an alert.
 */
brief_peaks: number, 
/**
 * The metrics with the most alerts, at most five.
 */
most: Array<ReplayedMetric>, 
/**
 * How many hosts the request selects.
 */
hosts: number, 
/**
 * How many of the selected hosts were read. All counts cover only these hosts.
 */
hosts_read: number, 
/**
 * How many of the hosts that were read have values of the metric.
 */
hosts_with_data: number, 
/**
 * The length of time for which history has values, averaged over the hosts with data.
 */
covered_ms: number, 
/**
 * Whether some matching metrics of the last host were not read, because a request reads only a
 * limited number of series.
 */
truncated: boolean, 
/**
 * Whether the count is an estimate, because it is partly based on averages instead of single
 * samples.
 */
is_coarse: boolean, 
/**
 * Whether values were derived from a stored percentage or load average, using the host's
 * current disk size, memory size or number of cores.
 */
is_estimated: boolean, 
/**
 * Whether a matching metric was skipped because history does not store it.
 */
lacks_history: boolean, 
/**
 * How many matching metrics were skipped because the unit of the threshold does not fit them.
 */
misfits: number, 
/**
 * The unit of `lowest` and `highest`; absent without values, and for metrics in several units.
 */
unit?: string, 
/**
 * The lowest value.
 */
lowest?: number, 
/**
 * The highest value.
 */
highest?: number, };
