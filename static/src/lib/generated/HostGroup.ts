// Generated from the code by `make reference`; do not edit.
import type { Labels } from "./Labels";

/**
 * The hosts that match one of the patterns, if there are any, and have all the labels.
 */
export type HostGroup = { 
/**
 * Patterns of host names.
 */
hosts: Array<string>, 
/**
 * Labels by name.
 */
labels: Labels, };
