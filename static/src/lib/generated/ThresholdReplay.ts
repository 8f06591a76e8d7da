// Generated from the code by `make reference`; do not edit.
import type { ReplayedMetric } from "./ReplayedMetric";

/**
 * The alerts that a threshold would have raised, and how much history that count rests on.
 */
export type ThresholdReplay = { 
/**
 * The start of the replayed time.
 */
from_ms: number, 
/**
 * Its end.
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
 * For how long they would have been raised, all together.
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
 * How many of them were looked at. The counts are of these alone.
 */
hosts_read: number, 
/**
 * How many of those have values of the metric.
 */
hosts_with_data: number, 
/**
 * For how much of the time such a host has values, on average.
 */
covered_ms: number, 
/**
 * Whether the last host that was looked at has more matching metrics than were read.
 */
truncated: boolean, 
/**
 * Whether the count is an estimate, as it rests partly on averages in place of single samples.
 */
is_coarse: boolean, 
/**
 * Whether values were worked out from a percentage or a load, with the size or the cores that
 * the host has now.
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
