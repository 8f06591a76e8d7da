// Generated from the code by `make reference`; do not edit.
import type { Process } from "./Process";

/**
 * What explains an alert, as far as it is known.
 */
export type AlertDetails = { 
/**
 * The figure at that moment, where it is not the usage of a resource.
 */
value?: number, 
/**
 * The unit of `value` and `usual`.
 */
unit?: string, 
/**
 * The sensor that is hottest.
 */
sensor?: string, 
/**
 * The lowest and the highest value that is usual in this hour of the week.
 */
usual?: [number, number], 
/**
 * The processes that use most of the resource, the first one most.
 */
processes?: Array<Process>, 
/**
 * How fast the used space of a disk grows; negative when it shrinks.
 */
growth_bytes_per_hour?: number, 
/**
 * In how long the disk is full at that pace.
 */
full_in_ms?: number, };
