// Generated from the code by `make reference`; do not edit.
import type { Weekday } from "./Weekday";

/**
 * The days on which a silence occurs again. It has either `days` or `day_of_month`.
 */
export type Repeat = { 
/**
 * Days of the week.
 */
days?: Array<Weekday>, 
/**
 * A day of each month, 1–31. In a shorter month the last day is used.
 */
day_of_month?: number, 
/**
 * The time zone of the days and of the time of day, such as `Europe/Berlin` or `UTC`.
 */
zone: string, 
/**
 * The local time at which occurrences begin, in milliseconds after midnight; by default the
 * time of day of `from_ms`.
 */
time_of_day_ms?: number, 
/**
 * When the series ends, even in the middle of an occurrence; absent when it has no end.
 */
until_ms?: number, };
