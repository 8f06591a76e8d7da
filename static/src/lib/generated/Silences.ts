// Generated from the code by `make reference`; do not edit.
import type { Silence } from "./Silence";

/**
 * `GET /api/v1/silences`.
 */
export type Silences = { 
/**
 * The current silences, sorted by their end, earliest first.
 */
silences: Array<Silence>, 
/**
 * The silences whose next occurrence has not begun, sorted by its start, earliest first.
 */
planned?: Array<Silence>, };
