// Generated from the code by `make reference`; do not edit.
/**
 * The matching items that have the same text in one fact, whatever the limit.
 */
export type ItemGroup = { 
/**
 * That text; absent for the items that lack the fact.
 */
name?: string, 
/**
 * How many items it has.
 */
total: number, 
/**
 * On how many hosts they are.
 */
hosts: number, };
