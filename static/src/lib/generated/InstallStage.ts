// Generated from the code by `make reference`; do not edit.
/**
 * How far the host of an offer has come.
 */
export type InstallStage = "preparing" | "ready" | "fetched" | "starting" | "live" | "name_refused" | "failed" | "expired" | "cancelled";
