// Generated from the code by `make reference`; do not edit.
import type { Editing } from "./Editing";
import type { PageAddress } from "./PageAddress";

/**
 * `GET /api/v1/settings/{part}`. Each secret is replaced by the placeholder `{"hidden": true}`,
 * which may also have a `hint` to display. `is_masked` in a placeholder means that part of the
 * hint is masked. `is_missing` means that the secret must be entered again.
 */
export type PartSettings = { 
/**
 * Whether the dashboard may change settings.
 */
editing: Editing, 
/**
 * The service that applies this part of the settings.
 */
service: string, 
/**
 * Whether the service is currently accepting changes. If not, `own` and `page` are the
 * settings that it last published, if any.
 */
is_present: boolean, 
/**
 * The id of the last change; send it as `seen` with the next change.
 */
revision: number, 
/**
 * The settings in the operator's file.
 */
own: Record<string, unknown>, 
/**
 * The path of that file.
 */
own_file?: string, 
/**
 * The settings in the dashboard's file.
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
warnings?: Array<string>, 
/**
 * Only for the part `status`: where each page is served, by its name.
 */
addresses?: { [key in string]: PageAddress }, };
