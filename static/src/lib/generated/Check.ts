// Generated from the code by `make reference`; do not edit.
import type { CheckJob } from "./CheckJob";
import type { CheckLocation } from "./CheckLocation";
import type { CheckResult } from "./CheckResult";
import type { PeriodUptime } from "./PeriodUptime";
import type { Verdict } from "./Verdict";

/**
 * One check, joined across its locations.
 */
export type Check = { 
/**
 * Its name in the files of its locations.
 */
name: string, 
/**
 * What people call it.
 */
display_name?: string, 
/**
 * The heading under which it is listed.
 */
group?: string, 
/**
 * What its locations agree on now.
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
 * How many locations must agree that it is down; absent when a majority of the reporting
 * locations decides.
 */
places_needed?: number, 
/**
 * Sorted by host.
 */
places: Array<CheckLocation>, 
/**
 * Its uptime in the period that was asked for; absent without `period` or history.
 */
uptime?: PeriodUptime, 
/**
 * Its latest results, the oldest first; absent without the parameter `results`.
 */
results?: Array<CheckResult>, 
/**
 * Present if it is a job. Its name then begins with `job:`, and it has no locations.
 */
job?: CheckJob, };
