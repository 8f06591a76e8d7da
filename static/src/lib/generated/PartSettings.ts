// Generated from the code by `make reference`; do not edit.
import type { Editing } from "./Editing";

/**
 * `GET /api/v1/settings/{part}`. Each secret is `{"hidden": true}`, and may have a `hint`. With
 * `is_masked` the hint has a mark in place of a part of the secret. With `is_missing` the secret
 * must be entered again.
 */
export type PartSettings = { 
/**
 * Whether the dashboard may change settings.
 */
editing: Editing, 
/**
 * The program that applies them.
 */
service: string, 
/**
 * Whether it takes changes now. If not, the tables are those that it last had here, if any.
 */
is_present: boolean, 
/**
 * The id of the last change; send it as `seen`.
 */
revision: number, 
/**
 * The table of the operator's file.
 */
own: Record<string, unknown>, 
/**
 * The path of that file.
 */
own_file?: string, 
/**
 * The table of the dashboard's file.
 */
page: Record<string, unknown>, 
/**
 * The path of that file.
 */
page_file?: string, 
/**
 * Why the dashboard's file is not applied.
 */
mistake?: string, 
/**
 * The settings that can never take effect, each with its remedy. Viewers do not get them.
 */
warnings?: Array<string>, };
