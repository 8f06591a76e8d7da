// Written by `UPDATE_TYPES=1 cargo test -p resources-web types`; do not edit.
/**
 * What is wrong with a disk or a file.
 */
export type StorageProblemKind = "disk_low" | "disk_full" | "damaged";
