// Generated from the code by `make reference`; do not edit.
import type { Period } from "./Period";
import type { Times } from "./Times";

/**
 * The uptime in one period.
 */
export type PeriodUptime = { 
/**
 * Which period.
 */
period: Period, 
/**
 * When the period and its first bar begin.
 */
from_ms: number, 
/**
 * The length of each bar.
 */
step_ms: number, 
/**
 * The times of the whole period.
 */
total: Times, 
/**
 * The times of each bar, oldest first.
 */
bars: Array<Times>, };
