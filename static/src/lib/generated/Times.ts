// Generated from the code by `make reference`; do not edit.
/**
 * How much of a time span was up, down, unknown or in maintenance.
 */
export type Times = { 
/**
 * Time up, outside maintenance.
 */
up_ms: number, 
/**
 * Time down, outside maintenance.
 */
down_ms: number, 
/**
 * Time without a known state, including the time before the first result.
 */
unknown_ms: number, 
/**
 * Time in maintenance.
 */
maintenance_ms: number, 
/**
 * `up_ms` as a percentage of `up_ms` plus `down_ms`, rounded down to three decimals; absent if
 * both are zero.
 */
percent?: number, };
