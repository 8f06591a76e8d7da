// Generated from the code by `make reference`; do not edit.
/**
 * Whether history is storing samples.
 */
export type History = { "state": "off" } | { "state": "on" } | { "state": "lagging", 
/**
 * The reason, as text for display.
 */
reason: string, };
