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
 * The temperature, in degrees Celsius.
 */
celsius: number, };
