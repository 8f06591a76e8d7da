// Generated from the code by `make reference`; do not edit.
import type { Silence } from "./Silence";

/**
 * `GET /api/v1/silences`.
 */
export type Silences = { 
/**
 * The current ones; the one that ends first comes first.
 */
silences: Array<Silence>, 
/**
 * Those that wait for an occurrence; the one that begins first comes first.
 */
planned?: Array<Silence>, };
