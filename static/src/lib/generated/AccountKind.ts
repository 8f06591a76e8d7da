// Generated from the code by `make reference`; do not edit.
/**
 * How somebody proves who they are.
 */
export type AccountKind = "user" | "link" | "token" | "sso";
