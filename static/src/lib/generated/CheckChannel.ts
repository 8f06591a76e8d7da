// Generated from the code by `make reference`; do not edit.
/**
 * A channel that is notified when a check fails.
 */
export type CheckChannel = { 
/**
 * The channel's name.
 */
name: string, 
/**
 * How long the alert must stay unacknowledged first.
 */
after_ms: number, };
