// Generated from the code by `make reference`; do not edit.
import type { HostName } from "./HostName";
import type { SkippedValues } from "./SkippedValues";
import type { StoredSeries } from "./StoredSeries";

/**
 * The series that history stores for one host.
 */
export type HostSeries = { 
/**
 * The host.
 */
host: HostName, 
/**
 * The series, sorted by name.
 */
series: Array<StoredSeries>, 
/**
 * Whether the host has more series than are listed. The omitted ones are those whose newest
 * values are oldest.
 */
truncated: boolean, 
/**
 * The values that history most recently left out, because their sample or list had too many.
 */
skipped?: SkippedValues, };
