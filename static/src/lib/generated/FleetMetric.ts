// Generated from the code by `make reference`; do not edit.
/**
 * One metric of the fleet. A name that hosts send in two units has two entries.
 */
export type FleetMetric = { 
/**
 * The name of the metric.
 */
name: string, 
/**
 * The unit; empty for a plain number.
 */
unit: string, 
/**
 * How many hosts have this metric.
 */
hosts: number, 
/**
 * Whether history stores this metric. Otherwise only its current value is available.
 */
has_history: boolean, };
