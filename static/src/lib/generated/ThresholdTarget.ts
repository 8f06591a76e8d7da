// Generated from the code by `make reference`; do not edit.
import type { Scope } from "./Scope";

/**
 * A metric on some hosts.
 */
export type ThresholdTarget = { 
/**
 * The name of a metric, or a pattern.
 */
metric: string, 
/**
 * The hosts.
 */
scope: Scope, };
