// Generated from the code by `make reference`; do not edit.
/**
 * One series in history.
 */
export type StoredSeries = { 
/**
 * The name of the metric.
 */
resource: string, 
/**
 * The unit of the newest value; empty for a plain number, absent when it is unknown.
 */
unit?: string, 
/**
 * For a metric of a container, drive or other item of a list: how often that list is reported.
 * Values less than three such periods apart have no gap between them.
 */
every_ms?: number, 
/**
 * The start of the hour that contains the newest value. For example, it shows when a removed
 * container last ran.
 */
last_hour_ms?: number, };
