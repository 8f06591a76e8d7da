// Generated from the code by `make reference`; do not edit.
import type { HostName } from "./HostName";

/**
 * Every host's values of the metrics that the dashboard requested in its `look` message.
 */
export type MetricColumns = { 
/**
 * When the message was sent.
 */
server_time_ms: number, 
/**
 * The names and patterns in the field `metrics` of the `look` message.
 */
names: Array<string>, 
/**
 * The unit for each entry of `names`; `null` while no host has a value. If hosts use different
 * units, this is the first host's unit, and values in other units are `null`.
 */
units: Array<string | null>, 
/**
 * Whether this message replaces all earlier values. Otherwise it contains only the hosts whose
 * values changed.
 */
replaces: boolean, 
/**
 * Each host with one value for each entry of `names`. An unknown value is `null`. The value of
 * a pattern is the highest value among the matching metrics.
 */
hosts: Array<[HostName, Array<number | null>]>, };
