// Generated from the code by `make reference`; do not edit.
/**
 * A change to a user, an access link or an API token.
 */
export type AccountChange = { 
/**
 * The id of the change. Later changes have higher ids.
 */
id: number, 
/**
 * When the change was made.
 */
at_ms: number, 
/**
 * Who made the change.
 */
by: string, 
/**
 * A description of what changed.
 */
summary: string, 
/**
 * Whether the change can be undone.
 */
can_undo: boolean, };
