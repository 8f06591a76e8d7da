// Generated from the code by `make reference`; do not edit.
import type { Edit } from "./Edit";
import type { SettingsPart } from "./SettingsPart";

/**
 * `POST /api/v1/settings/{part}/changes`.
 */
export type NewChange = { 
/**
 * The `revision` of the settings that the caller has read. Without it, newer changes of the
 * same keys are overwritten.
 */
seen?: number, 
/**
 * The edits, which are applied either all together or not at all.
 */
edits: Array<Edit>, 
/**
 * The part and the id of an earlier change by the same user, with which this one is undone.
 */
belongs_to?: [SettingsPart, number], };
