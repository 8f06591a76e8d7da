// Generated from the code by `make reference`; do not edit.
/**
 * Whether somebody has to sign in.
 */
export type LoginState = "off" | "on" | "needed" | "needs_https" | "no_users";
