// Written by `UPDATE_TYPES=1 cargo test -p resources-web types`; do not edit.
/**
 * Why an alert was cleared.
 */
export type EndReason = "recovered" | "replaced" | "host_removed" | "rule_removed" | "forgotten" | "gone" | "unknown";
