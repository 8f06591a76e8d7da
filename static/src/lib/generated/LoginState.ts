// Written by `UPDATE_TYPES=1 cargo test -p resources-web types`; do not edit.
/**
 * Whether somebody has to sign in.
 */
export type LoginState = "off" | "on" | "needed" | "needs_https" | "no_users";
