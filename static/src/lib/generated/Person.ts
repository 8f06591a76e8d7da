// Generated from the code by `make reference`; do not edit.
import type { AccountKind } from "./AccountKind";
import type { Role } from "./Role";

/**
 * An account: a user, an access link or an API token.
 */
export type Person = { 
/**
 * The account's unique name.
 */
name: string, 
/**
 * The kind of account, which decides how its holder authenticates.
 */
kind: AccountKind, 
/**
 * The account's current role. A token never has a higher role than its creator.
 */
role: Role, 
/**
 * When the account was created.
 */
created_ms: number, 
/**
 * When a link or a token expires.
 */
ends_ms?: number, 
/**
 * The account that created this link or token. Removing the creator also revokes the link or
 * token. Absent if it was created with `resources user`.
 */
made_by?: string, 
/**
 * How many browsers are signed in with this account.
 */
browsers: number, 
/**
 * Whether the user has two-factor authentication.
 */
has_second_factor: boolean, 
/**
 * Increases with each change. Send it as the parameter `seen` to avoid overwriting somebody
 * else's change.
 */
revision: number, };
