// Generated from the code by `make reference`; do not edit.
import type { AccountChange } from "./AccountChange";

/**
 * The result of changing an account.
 */
export type AccountEdited = { 
/**
 * The entry in the change log.
 */
change: AccountChange, 
/**
 * The secret of a new token or link. It is never shown again. The URL of a link is the
 * dashboard's URL followed by `#/link/SECRET`, or `#/link/SECRET/wall` for a wall display.
 */
secret?: string, };
