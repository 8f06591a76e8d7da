// Generated from the code by `make reference`; do not edit.
import type { CheckPlace } from "./CheckPlace";
import type { PeriodUptime } from "./PeriodUptime";
import type { Verdict } from "./Verdict";

/**
 * One check, joined across its places.
 */
export type Check = { 
/**
 * Its name in the files of its places.
 */
name: string, 
/**
 * What its places agree on now.
 */
verdict: Verdict, 
/**
 * Since when, if that is known.
 */
since_ms?: number, 
/**
 * Why it is not up, such as `status 503`.
 */
cause?: string, 
/**
 * Whether it is in maintenance now.
 */
in_maintenance: boolean, 
/**
 * How many places must agree that it is down; absent for most of those that are heard.
 */
places_needed?: number, 
/**
 * Sorted by host.
 */
places: Array<CheckPlace>, 
/**
 * Its uptime in the period that was asked for; absent without `period` or history.
 */
uptime?: PeriodUptime, };
