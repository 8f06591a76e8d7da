// Generated from the code by `make reference`; do not edit.
import type { RuleLimit } from "./RuleLimit";

/**
 * One line of `resources observer check`.
 */
export type RuleText = { 
/**
 * What it is about, such as `cpu`.
 */
name: string, 
/**
 * The rule in words.
 */
text: string, 
/**
 * Its limit, if the rule is about a figure.
 */
limit?: RuleLimit, };
