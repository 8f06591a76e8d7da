// Generated from the code by `make reference`; do not edit.
/**
 * Whether the visitor has to sign in.
 */
export type LoginState = "off" | "on" | "needed" | "needs_https" | "no_users";
