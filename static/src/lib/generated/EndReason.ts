// Generated from the code by `make reference`; do not edit.
/**
 * Why an alert was cleared.
 */
export type EndReason = "recovered" | "replaced" | "host_removed" | "rule_removed" | "forgotten" | "gone" | "improved" | "unknown";
