// Generated from the code by `make reference`; do not edit.
/**
 * What an account may do. Each role includes the permissions of the roles before it.
 */
export type Role = "viewer" | "operator" | "admin";
