// Generated from the code by `make reference`; do not edit.

export type Tried = { ok: boolean, text: string, };
