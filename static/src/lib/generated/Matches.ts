// Generated from the code by `make reference`; do not edit.
import type { HostName } from "./HostName";

/**
 * `GET /api/v1/matches`.
 */
export type Matches = { 
/**
 * The first matching hosts, by name. `resources.pipeline` stands for the hub.
 */
hosts: Array<HostName>, 
/**
 * The first matching checks and jobs, by name.
 */
checks: Array<string>, 
/**
 * How many hosts, checks and jobs match in all.
 */
total: number, 
/**
 * The positions of the filters that match nothing, from 0.
 */
unmatched: Array<number>, };
