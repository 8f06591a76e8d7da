// Generated from the code by `make reference`; do not edit.
import type { HostName } from "./HostName";
import type { ItemCounts } from "./ItemCounts";
import type { Labels } from "./Labels";
import type { Tracker } from "./Tracker";

/**
 * The data of a host that seldom changes.
 */
export type Info = { 
/**
 * Its name.
 */
host: HostName, 
/**
 * What people call it.
 */
display_name?: string, 
/**
 * Longest time between two messages, as the tracker promises it; 1000 applies when it is
 * absent.
 */
interval_ms?: number, 
/**
 * Time between samples; absent unless that is less than `interval_ms`.
 */
sample_interval_ms?: number, 
/**
 * Its labels.
 */
labels?: Labels, 
/**
 * Main memory, in bytes.
 */
memory_total_bytes?: number, 
/**
 * When it started, by its own clock, to within 5 s.
 */
booted_ms?: number, 
/**
 * The resources that cause the host's level; absent when the level is LOW, or caused only by
 * the CPU.
 */
causes?: Array<string>, 
/**
 * How many samples arrived after one that was at least 2 s newer.
 */
late_samples?: number, 
/**
 * When the last of them arrived, by the server's clock.
 */
late_ms?: number, 
/**
 * Samples its tracker dropped since the server first saw the host.
 */
dropped_samples?: number, 
/**
 * Its items and lists that need attention; absent when none does.
 */
items?: ItemCounts, 
/**
 * Its tracker; absent while its version is unknown.
 */
tracker?: Tracker, };
