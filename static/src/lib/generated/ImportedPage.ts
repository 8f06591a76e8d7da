// Generated from the code by `make reference`; do not edit.
/**
 * A converted status page.
 */
export type ImportedPage = { 
/**
 * The page's name in the part `status`; `default` for the main page.
 */
name: string, 
/**
 * The page's settings, which refer to the checks and jobs by their `name`.
 */
table: Record<string, unknown>, 
/**
 * Notes about what could not be converted.
 */
notes: Array<string>, };
