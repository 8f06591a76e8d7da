// Generated from the code by `make reference`; do not edit.
import type { Level } from "./Level";

/**
 * One resource and how heavily it is used.
 */
export type ResourceLevel = { 
/**
 * `cpu`, `memory`, `swap` or `disk:<mount point>`.
 */
name: string, 
/**
 * The resource's usage in percent, 0–100.
 */
percentage: number, 
/**
 * The resource's level according to this host's thresholds.
 */
level: Level, };
