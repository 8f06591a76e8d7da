// Generated from the code by `make reference`; do not edit.
import type { Changed } from "./Changed";
import type { SettingsOperation } from "./SettingsOperation";

/**
 * One entry of the log.
 */
export type Change = { 
/**
 * The revision that it made.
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
 * The change that it took back.
 */
undoes?: number, 
/**
 * The operation that it is a part of.
 */
part_of?: SettingsOperation, 
/**
 * What it stored that can never take effect. Only in the answer to the change.
 */
warnings?: Array<string>, };
