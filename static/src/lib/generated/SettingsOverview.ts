// Generated from the code by `make reference`; do not edit.
import type { Editing } from "./Editing";
import type { SettingsPart } from "./SettingsPart";

/**
 * `GET /api/v1/settings`.
 */
export type SettingsOverview = { 
/**
 * Whether the dashboard may change settings.
 */
editing: Editing, 
/**
 * The parts of the settings whose service is currently accepting changes.
 */
present: Array<SettingsPart>, };
