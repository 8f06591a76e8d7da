// Generated from the code by `make reference`; do not edit.
import type { SettingSource } from "./SettingSource";
import type { ThresholdTarget } from "./ThresholdTarget";

/**
 * The threshold that applies to a target.
 */
export type EffectiveThreshold = { 
/**
 * What it applies to.
 */
target: ThresholdTarget, 
/**
 * Its keys, from all entries that apply.
 */
values: Record<string, unknown>, 
/**
 * The entry that sets its value, or turns it on or off.
 */
origin: ThresholdTarget, 
/**
 * Where that entry is written.
 */
source: SettingSource, 
/**
 * Whether the dashboard's file has an entry for exactly this target.
 */
is_removable: boolean, };
