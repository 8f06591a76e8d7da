// Generated from the code by `make reference`; do not edit.

export type Edit = { path: Array<string>, value: unknown, };
