// Generated from the code by `make reference`; do not edit.
/**
 * Whether the alerts are complete.
 */
export type AlertsStatus = { "state": "on" } | { "state": "reading" } | { "state": "lagging", 
/**
 * Why, for people.
 */
reason: string, } | { "state": "halted", 
/**
 * Why, for people.
 */
reason: string, 
/**
 * When the last alert that the server has read was published.
 */
after_ms: number, };
