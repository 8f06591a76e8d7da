// Generated from the code by `make reference`; do not edit.
/**
 * What kind of condition an alert is about.
 */
export type AlertKind = "level" | "silent" | "flapping" | "stopped" | "restarted" | "clock" | "pipeline" | "filling" | "unusual" | "missing" | "failed";
