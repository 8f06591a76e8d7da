// Generated from the code by `make reference`; do not edit.
import type { Change } from "./Change";

/**
 * `GET /api/v1/settings/{part}/changes`.
 */
export type SettingsChanges = { 
/**
 * Newest first.
 */
changes: Array<Change>, };
