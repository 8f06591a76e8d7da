// Generated from the code by `make reference`; do not edit.
/**
 * A change to a user, a link or a token.
 */
export type AccountChange = { 
/**
 * Its number. Later changes have higher ones.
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
 * What changed.
 */
summary: string, 
/**
 * Whether it can be undone.
 */
can_undo: boolean, };
