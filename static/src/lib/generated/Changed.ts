// Generated from the code by `make reference`; do not edit.

export type Changed = { path: Array<string>, before: unknown, after: unknown, };
