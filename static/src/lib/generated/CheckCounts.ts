// Generated from the code by `make reference`; do not edit.
/**
 * How many checks have each verdict.
 */
export type CheckCounts = { 
/**
 * Changes whenever a location's vote on a check changes, so that the dashboard knows when to
 * request the checks again.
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
 * A hash of the checks' display names, which changes when one of them does; absent when no
 * check has one.
 */
names?: number, };
