// Generated from the code by `make reference`; do not edit.
/**
 * One kind of settings, which one service applies.
 */
export type SettingsPart = "rules" | "checks" | "levels" | "hosts" | "status";
