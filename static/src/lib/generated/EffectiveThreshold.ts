// Generated from the code by `make reference`; do not edit.
import type { SettingSource } from "./SettingSource";
import type { ThresholdTarget } from "./ThresholdTarget";

/**
 * The effective threshold of a metric on a set of hosts.
 */
export type EffectiveThreshold = { 
/**
 * The metric and the hosts that the threshold applies to.
 */
target: ThresholdTarget, 
/**
 * The threshold's keys, such as `raise` and `hold`, merged from all settings that apply.
 */
values: Record<string, unknown>, 
/**
 * The metric and the hosts of the setting that decides the threshold's value, or turns it on
 * or off. It is more general than `target` if the threshold is inherited.
 */
origin: ThresholdTarget, 
/**
 * Where the setting that `origin` names is written.
 */
source: SettingSource, 
/**
 * Whether a setting for exactly this target was made in the dashboard, and so can be removed
 * there.
 */
is_removable: boolean, };
