// Generated from the code by `make reference`; do not edit.
import type { Period } from "./Period";
import type { Times } from "./Times";

/**
 * The uptime in one period.
 */
export type PeriodUptime = { 
/**
 * The period that these numbers cover.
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
 * The time spent in each state over the whole period.
 */
total: Times, 
/**
 * The time spent in each state during each bar, oldest first.
 */
bars: Array<Times>, };
