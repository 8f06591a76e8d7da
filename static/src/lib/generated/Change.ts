// Generated from the code by `make reference`; do not edit.
import type { Changed } from "./Changed";
import type { SettingsOperation } from "./SettingsOperation";

/**
 * One entry in the log of changes.
 */
export type Change = { 
/**
 * The revision that this change created.
 */
id: number, 
/**
 * When the change was made.
 */
at_ms: number, 
/**
 * Who made the change.
 */
by: string, 
/**
 * The keys that were changed.
 */
edits: Array<Changed>, 
/**
 * If this change is an undo, the id of the change that it undid.
 */
undoes?: number, 
/**
 * The rename or removal that this change is a part of, if any.
 */
part_of?: SettingsOperation, 
/**
 * Warnings about stored settings that can never take effect. Present only in the response to
 * the change.
 */
warnings?: Array<string>, };
