// Generated from the code by `make reference`; do not edit.
import type { RuleThreshold } from "./RuleThreshold";

/**
 * The description of one rule: a line in the output of `resources observer check`.
 */
export type RuleText = { 
/**
 * What the rule is about, such as `cpu`.
 */
name: string, 
/**
 * The description of the rule.
 */
text: string, 
/**
 * The threshold, if the rule is about a metric.
 */
limit?: RuleThreshold, };
