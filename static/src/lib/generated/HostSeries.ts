// Generated from the code by `make reference`; do not edit.
import type { HostName } from "./HostName";
import type { SkippedValues } from "./SkippedValues";
import type { StoredSeries } from "./StoredSeries";

/**
 * The series that history has of one host.
 */
export type HostSeries = { 
/**
 * The host.
 */
host: HostName, 
/**
 * Sorted by name.
 */
series: Array<StoredSeries>, 
/**
 * Whether it has further series, whose values are older.
 */
truncated: boolean, 
/**
 * The values that history most recently left out, because their sample or list had too many.
 */
skipped?: SkippedValues, };
