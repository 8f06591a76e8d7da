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
 * When it was made.
 */
at_ms: number, 
/**
 * Who made it.
 */
by: string, 
/**
 * The keys that it changed.
 */
edits: Array<Changed>, 
/**
 * The id of the change that it undid.
 */
undoes?: number, 
/**
 * The operation that it belongs to.
 */
part_of?: SettingsOperation, 
/**
 * Warnings about stored settings that can never take effect. Present only in the response to
 * the change.
 */
warnings?: Array<string>, };
