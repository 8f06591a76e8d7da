// Generated from the code by `make reference`; do not edit.

import type { Change } from "./Change";
export type SettingsChanges = { changes: Array<Change>, };
