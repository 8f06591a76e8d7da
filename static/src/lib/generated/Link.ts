// Generated from the code by `make reference`; do not edit.
/**
 * The state of a connection to the broker (a link), and when that state began.
 */
export type Link = { 
/**
 * When the state began, in milliseconds since the Unix epoch.
 */
since_ms: number, } & ({ "state": "up" } | { "state": "connecting" } | { "state": "blocked", 
/**
 * The broker's reason.
 */
reason: string, } | { "state": "down", 
/**
 * Why the link broke. It contains no password.
 */
reason: string, } | { "state": "refused", 
/**
 * The broker's reason.
 */
reason: string, } | { "state": "closed" });
