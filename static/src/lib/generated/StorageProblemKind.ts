// Generated from the code by `make reference`; do not edit.
/**
 * What is wrong with a disk or a file.
 */
export type StorageProblemKind = "disk_low" | "disk_full" | "damaged";
