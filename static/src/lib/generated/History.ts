// Written by `UPDATE_TYPES=1 cargo test -p resources-web types`; do not edit.
/**
 * Whether analyses are stored.
 */
export type History = { "state": "off" } | { "state": "on" } | { "state": "lagging", 
/**
 * Why, for people.
 */
reason: string, };
