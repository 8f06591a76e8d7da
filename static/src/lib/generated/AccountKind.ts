// Generated from the code by `make reference`; do not edit.
/**
 * How an account authenticates.
 */
export type AccountKind = "user" | "link" | "token" | "sso";
