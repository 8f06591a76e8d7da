// Generated from the code by `make reference`; do not edit.
import type { Labels } from "./Labels";

/**
 * A group of hosts. A host belongs to it if it has all the `labels`, and its name matches one of
 * the patterns in `hosts`. Without patterns, any name matches.
 */
export type HostGroup = { 
/**
 * Patterns of host names, such as `db-*`.
 */
hosts: Array<string>, 
/**
 * The labels that a host must have, as a map from name to value.
 */
labels: Labels, };
