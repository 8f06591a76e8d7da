// Generated from the code by `make reference`; do not edit.
/**
 * One metric of the fleet. A name that hosts send in two units has two entries.
 */
export type FleetMetric = { 
/**
 * Its name.
 */
name: string, 
/**
 * Empty for a plain number.
 */
unit: string, 
/**
 * How many hosts have a value of it.
 */
hosts: number, 
/**
 * Whether history stores it. Otherwise only its live value can be compared.
 */
has_history: boolean, };
