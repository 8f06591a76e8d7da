// Generated from the code by `make reference`; do not edit.
/**
 * Whether the observer's heartbeats arrive.
 */
export type AlertingState = "unknown" | "on" | "off";
