// Generated from the code by `make reference`; do not edit.
import type { Scope } from "./Scope";

/**
 * What a threshold is for: a metric, or a pattern of metrics, on a set of hosts.
 */
export type ThresholdTarget = { 
/**
 * The name of a metric, such as `cpu`, or a pattern, such as `disk:*`.
 */
metric: string, 
/**
 * The hosts that the threshold is for.
 */
scope: Scope, };
