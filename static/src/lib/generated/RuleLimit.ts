// Generated from the code by `make reference`; do not edit.
import type { Level } from "./Level";

/**
 * Where a rule raises an alert, to be drawn in a chart. A rule that is off has only its resource.
 */
export type RuleLimit = { 
/**
 * As in an alert, such as `cpu` or `disk:/var`; `disk` is each disk without a rule of its own.
 */
resource: string, 
/**
 * Raised from this value on.
 */
from?: number, 
/**
 * Raised from this level of the analyzer on.
 */
from_level?: Level, 
/**
 * Raised below this value.
 */
below?: number, };
