// Generated from the code by `make reference`; do not edit.
import type { CheckDomain } from "./CheckDomain";
import type { CheckJob } from "./CheckJob";
import type { CheckLocation } from "./CheckLocation";
import type { CheckResult } from "./CheckResult";
import type { PeriodUptime } from "./PeriodUptime";
import type { Verdict } from "./Verdict";

/**
 * One check, with the combined results of all its locations.
 */
export type Check = { 
/**
 * The check's name, as written in the checks file of each location.
 */
name: string, 
/**
 * The check's display name.
 */
display_name?: string, 
/**
 * The heading under which the check is listed.
 */
group?: string, 
/**
 * The state that the check's locations currently agree on.
 */
verdict: Verdict, 
/**
 * When the current verdict began; absent if that is unknown.
 */
since_ms?: number, 
/**
 * Why the check is not up, such as `status 503`.
 */
cause?: string, 
/**
 * Whether the check or job is paused. Its verdict is then unknown.
 */
is_paused?: boolean, 
/**
 * Whether the check has had results, but no success yet. That time is no outage.
 */
has_never_passed?: boolean, 
/**
 * The shortest time between two attempts at any location; absent if none reports it.
 */
every_ms?: number, 
/**
 * Whether the check is in maintenance now.
 */
in_maintenance: boolean, 
/**
 * How many locations must agree that the check is down; absent when a majority of the
 * reporting locations decides.
 */
places_needed?: number, 
/**
 * The last result at each location, sorted by host name.
 */
places: Array<CheckLocation>, 
/**
 * The uptime in the requested period; absent without the parameter `period`, and when history
 * is off.
 */
uptime?: PeriodUptime, 
/**
 * The latest results, oldest first; absent without the parameter `results`.
 */
results?: Array<CheckResult>, 
/**
 * Present if this check watches a domain's registration. It then has no uptime.
 */
domain?: CheckDomain, 
/**
 * Present if this check is a job. Then `name` begins with `job:`, and `places` is empty.
 */
job?: CheckJob, };
