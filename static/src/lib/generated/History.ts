// Generated from the code by `make reference`; do not edit.
/**
 * Whether analyses are stored.
 */
export type History = { "state": "off" } | { "state": "on" } | { "state": "lagging", 
/**
 * Why, for people.
 */
reason: string, };
