// Generated from the code by `make reference`; do not edit.
/**
 * One temperature sensor.
 */
export type Temperature = { 
/**
 * The sensor's label.
 */
label: string, 
/**
 * Its reading, in degrees Celsius.
 */
celsius: number, };
