// Generated from the code by `make reference`; do not edit.
/**
 * What somebody may do. Each role may do what those before it may.
 */
export type Role = "viewer" | "operator" | "admin";
