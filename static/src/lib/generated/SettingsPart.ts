// Generated from the code by `make reference`; do not edit.

export type SettingsPart = "rules" | "checks" | "levels" | "hosts" | "status";
