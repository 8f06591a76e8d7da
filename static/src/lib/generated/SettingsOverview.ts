// Generated from the code by `make reference`; do not edit.

import type { Editing } from "./Editing";
import type { SettingsPart } from "./SettingsPart";
export type SettingsOverview = { editing: Editing, present: Array<SettingsPart>, };
