// Generated from the code by `make reference`; do not edit.
/**
 * The status that a host's active alerts give it. Later variants are worse.
 */
export type HostStatus = "warning" | "critical" | "offline";
