// Generated from the code by `make reference`; do not edit.
/**
 * Where a setting is written.
 */
export type SettingSource = "default" | "file" | "page";
