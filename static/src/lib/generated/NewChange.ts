// Generated from the code by `make reference`; do not edit.
import type { Edit } from "./Edit";

/**
 * `POST /api/v1/settings/{part}/changes`.
 */
export type NewChange = { 
/**
 * The `revision` that was read. Without it, newer changes of the same keys are overwritten.
 */
seen?: number, 
/**
 * All are made, or none.
 */
edits: Array<Edit>, };
