// Written by `UPDATE_TYPES=1 cargo test -p resources-web types`; do not edit.
/**
 * Why the items of a list are unknown.
 */
export type UnknownReason = "silent" | "stale" | "error";
