// Generated from the code by `make reference`; do not edit.
import type { MonthUptime } from "./MonthUptime";
import type { Outage } from "./Outage";
import type { PeriodUptime } from "./PeriodUptime";

/**
 * The uptime of one check or host.
 */
export type Uptime = { 
/**
 * The time of the first result within the last 365 days; absent if there is no result.
 */
first_ms?: number, 
/**
 * The uptime in the last 24 hours, 7 days, 30 days and 365 days, in this order.
 */
periods: Array<PeriodUptime>, 
/**
 * The uptime in the running month and in up to 13 earlier ones, newest first. Months before
 * the first result are left out.
 */
months: Array<MonthUptime>, 
/**
 * The time zone in which months are cut now. Earlier months keep the times that they had.
 */
time_zone: string, 
/**
 * The outages of the last 365 days, newest first.
 */
outages: Array<Outage>, 
/**
 * How many older outages of the last 365 days are left out of `outages`.
 */
omitted_outages: number, };
