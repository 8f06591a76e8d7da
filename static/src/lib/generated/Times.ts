// Generated from the code by `make reference`; do not edit.
/**
 * How a time divides.
 */
export type Times = { 
/**
 * Up, outside maintenance.
 */
up_ms: number, 
/**
 * Down, outside maintenance.
 */
down_ms: number, 
/**
 * Nobody knows, also before the first result.
 */
unknown_ms: number, 
/**
 * In maintenance.
 */
maintenance_ms: number, 
/**
 * Up of up and down, rounded down to three decimals; absent when both are zero.
 */
percent?: number, };
