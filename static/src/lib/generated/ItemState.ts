// Written by `UPDATE_TYPES=1 cargo test -p resources-web types`; do not edit.
/**
 * How an item is. The worst is the greatest.
 */
export type ItemState = "ok" | "unknown" | "warning" | "failed";
