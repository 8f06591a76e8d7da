// Generated from the code by `make reference`; do not edit.
import type { HostName } from "./HostName";

/**
 * The metrics that a `look` names, of all hosts.
 */
export type MetricColumns = { 
/**
 * When it was sent.
 */
server_time_ms: number, 
/**
 * The `metrics` of the look.
 */
names: Array<string>, 
/**
 * The unit of each; `null` while no host has a value. Where hosts disagree it is that of the
 * first host, and the values of the others are `null`.
 */
units: Array<string | null>, 
/**
 * Whether it replaces all earlier values. Otherwise it has the hosts whose values changed.
 */
replaces: boolean, 
/**
 * Hosts with a value for each name; `null` when it is unknown. A pattern has its highest
 * match.
 */
hosts: Array<[HostName, Array<number | null>]>, };
