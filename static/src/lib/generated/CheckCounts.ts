// Generated from the code by `make reference`; do not edit.
/**
 * How many checks have each verdict.
 */
export type CheckCounts = { 
/**
 * Changes with each vote, so that the dashboard knows when to request the checks again.
 */
revision: number, 
/**
 * Checks that are up.
 */
up: number, 
/**
 * Checks that are down.
 */
down: number, 
/**
 * Checks that are unknown.
 */
unknown: number, 
/**
 * Changes with the display names of checks; absent when no check has one.
 */
names?: number, };
