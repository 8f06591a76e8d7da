// Generated from the code by `make reference`; do not edit.
/**
 * The labels of a host, such as `role=web`, sorted by name. There are at most 16. A name is 1–63
 * ASCII letters, digits, `-`, `_`, `.` and `/`. A value has at most 128 characters, and no control
 * characters or text direction marks. A tag is a label whose value is empty.
 */
export type Labels = { [name: string]: string };
