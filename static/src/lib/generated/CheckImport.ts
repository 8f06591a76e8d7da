// Generated from the code by `make reference`; do not edit.
import type { ImportedEntry } from "./ImportedEntry";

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
 * How many entries of the file could not be converted. `notes` names them.
 */
left_out: number, 
/**
 * What was left out, and what applies to several entries.
 */
notes: Array<string>, 
/**
 * The environment variables that the file uses. Replace them by their values, and send it
 * again.
 */
variables: Array<string>, };
