// Generated from the code by `make reference`; do not edit.
/**
 * One temperature sensor.
 */
export type Temperature = { 
/**
 * What the sensor calls itself.
 */
label: string, 
/**
 * Its reading, in degrees Celsius.
 */
celsius: number, };
