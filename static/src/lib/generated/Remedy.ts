// Generated from the code by `make reference`; do not edit.
/**
 * What the hub's operator can do about a rejected request.
 */
export type Remedy = { 
/**
 * The cause, and what to do.
 */
text: string, 
/**
 * The command to run, which is shown after the text.
 */
command?: string, };
