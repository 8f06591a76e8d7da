// Generated from the code by `make reference`; do not edit.
import type { Level } from "./Level";

/**
 * The threshold of a rule, to be drawn in a chart. A disabled rule has only its `resource`.
 */
export type RuleThreshold = { 
/**
 * The resource as in an alert, such as `cpu` or `disk:/var`. `disk` stands for each disk
 * without a rule of its own.
 */
resource: string, 
/**
 * The alert is raised at or above this value.
 */
from?: number, 
/**
 * The alert is raised at or above this level of the analyzer.
 */
from_level?: Level, 
/**
 * The alert is raised below this value.
 */
below?: number, };
