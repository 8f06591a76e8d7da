// Generated from the code by `make reference`; do not edit.
import type { Process } from "./Process";

/**
 * Metrics that explain an alert, as far as they are known.
 */
export type AlertDetails = { 
/**
 * The metric's value at the time of the alert, unless the alert has a `percentage` instead.
 */
value?: number, 
/**
 * The unit of `value` and `usual`.
 */
unit?: string, 
/**
 * The label of the hottest sensor.
 */
sensor?: string, 
/**
 * The lower and the upper bound of the metric's usual range.
 */
usual?: [number, number], 
/**
 * The processes that use most of the resource, in descending order.
 */
processes?: Array<Process>, 
/**
 * How fast the used space of a disk grows; negative when it shrinks.
 */
growth_bytes_per_hour?: number, 
/**
 * The time until the disk is full at that rate.
 */
full_in_ms?: number, };
