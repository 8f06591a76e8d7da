// Generated from the code by `make reference`; do not edit.
/**
 * A group of matching items that have the same value of the fact in the parameter `group`. The
 * counts disregard `limit`.
 */
export type ItemGroup = { 
/**
 * The value of the fact; absent for the group of items that lack the fact.
 */
name?: string, 
/**
 * How many items the group has.
 */
total: number, 
/**
 * How many hosts have items in the group.
 */
hosts: number, };
