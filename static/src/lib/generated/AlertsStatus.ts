// Generated from the code by `make reference`; do not edit.
/**
 * Whether the server knows all alerts, and can store them.
 */
export type AlertsStatus = { "state": "on" } | { "state": "reading" } | { "state": "lagging", 
/**
 * Why alerts cannot be stored, as a human-readable text.
 */
reason: string, } | { "state": "halted", 
/**
 * Why alerts cannot be stored, as a human-readable text.
 */
reason: string, 
/**
 * The publication time of the last alert that the server has read.
 */
after_ms: number, };
