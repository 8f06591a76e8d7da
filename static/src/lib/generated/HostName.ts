// Generated from the code by `make reference`; do not edit.
/**
 * A validated host name: 1–200 bytes of ASCII letters, digits, `-`, `_` and `.`, no empty label.
 *
 * A value of this type is always valid, so it can go into a routing key, the dashboard or a log
 * line without further validation. Cloning is cheap.
 */
export type HostName = string;
