// Generated from the code by `make reference`; do not edit.
import type { Times } from "./Times";

/**
 * The uptime in one calendar month.
 */
export type MonthUptime = { 
/**
 * The month, such as `2026-03`.
 */
month: string, 
/**
 * When the month begins.
 */
from_ms: number, 
/**
 * When the month ends, or the current time while it is running.
 */
until_ms: number, 
/**
 * The time spent in each state.
 */
total: Times, 
/**
 * The number of outages. One that spans the end of a month counts in both months.
 */
outages: number, 
/**
 * Whether the month has not ended yet.
 */
is_running: boolean, 
/**
 * Whether more than 1 % of the time is unknown.
 */
is_incomplete: boolean, };
