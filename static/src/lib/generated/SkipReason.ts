// Written by `UPDATE_TYPES=1 cargo test -p resources-web types`; do not edit.
/**
 * Why history did not store a value.
 */
export type SkipReason = "no_room" | "too_large";
