// Generated from the code by `make reference`; do not edit.
import type { AccountKind } from "./AccountKind";
import type { Role } from "./Role";

/**
 * A user, a link or a token.
 */
export type Person = { 
/**
 * Its name, which no other account has.
 */
name: string, 
/**
 * How its holder authenticates.
 */
kind: AccountKind, 
/**
 * What it may do now. A token never has a higher role than its maker.
 */
role: Role, 
/**
 * When it was made.
 */
created_ms: number, 
/**
 * When a link or a token ends.
 */
ends_ms?: number, 
/**
 * The account that made this link or token, and with which it ends. Absent for those from
 * `resources user`.
 */
made_by?: string, 
/**
 * How many browsers are signed in as it.
 */
browsers: number, 
/**
 * Whether the user also needs a code to sign in.
 */
has_second_factor: boolean, 
/**
 * Rises with each change. Send it as `seen`, and a change of somebody else is not overwritten.
 */
revision: number, };
