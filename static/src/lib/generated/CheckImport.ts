// Generated from the code by `make reference`; do not edit.
import type { ImportedEntry } from "./ImportedEntry";
import type { ImportedPage } from "./ImportedPage";

/**
 * `POST /api/v1/check-import`.
 */
export type CheckImport = { 
/**
 * The name of the other tool.
 */
tool: string, 
/**
 * The checks and jobs.
 */
entries: Array<ImportedEntry>, 
/**
 * The status pages. Saving one publishes it.
 */
pages: Array<ImportedPage>, 
/**
 * How many entries of the file could not be converted. `notes` names them.
 */
left_out: number, 
/**
 * Notes about what was left out, and notes that apply to several entries.
 */
notes: Array<string>, 
/**
 * The environment variables that the file uses. Replace them with their values, and upload the
 * file again.
 */
variables: Array<string>, };
