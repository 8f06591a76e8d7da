// Generated from the code by `make reference`; do not edit.
/**
 * Something that a server such as `resources up` may run without.
 */
export type Lack = "broker" | "lasting_settings" | "users_file";
