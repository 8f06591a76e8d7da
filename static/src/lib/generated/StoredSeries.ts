// Generated from the code by `make reference`; do not edit.
/**
 * One series in history.
 */
export type StoredSeries = { 
/**
 * The name of its metric.
 */
resource: string, 
/**
 * The unit of its newest value; empty for a plain number, absent when it is unknown.
 */
unit?: string, 
/**
 * The period of its list. Values that are less than three periods apart have no gap between
 * them.
 */
every_ms?: number, 
/**
 * The start of the hour of its newest value, such as when a removed container last ran.
 */
last_hour_ms?: number, };
