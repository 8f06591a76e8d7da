// Generated from the code by `make reference`; do not edit.
/**
 * The progress of an installation.
 */
export type InstallStage = "preparing" | "ready" | "fetched" | "starting" | "live" | "name_refused" | "failed" | "expired" | "cancelled";
