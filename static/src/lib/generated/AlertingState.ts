// Generated from the code by `make reference`; do not edit.
/**
 * Whether signs of life arrive.
 */
export type AlertingState = "unknown" | "on" | "off";
