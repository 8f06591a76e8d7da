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
 * Its usage, 0–100.
 */
percentage: number, 
/**
 * Its level according to this host's thresholds.
 */
level: Level, };
