// Written by `UPDATE_TYPES=1 cargo test -p resources-web types`; do not edit.
/**
 * Whether signs of life arrive.
 */
export type AlertingState = "unknown" | "on" | "off";
