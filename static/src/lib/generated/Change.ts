// Generated from the code by `make reference`; do not edit.

import type { Changed } from "./Changed";
export type Change = { id: number, at_ms: number, by: string, edits: Array<Changed>, undoes?: number, };
