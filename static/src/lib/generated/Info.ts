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
 * The name of the host.
 */
host: HostName, 
/**
 * The host's display name.
 */
display_name?: string, 
/**
 * Whether the host is often switched off. While it is late, it then counts as off.
 */
expected_offline?: boolean, 
/**
 * The percentages from which the CPU, memory and the fullest disk raise an alert, or `null`
 * for one that raises none. Absent until the observer has reported the host's rules.
 */
thresholds?: [number | null, number | null, number | null], 
/**
 * The maximum time between two messages, as stated by the tracker. If it is absent, assume
 * 1000.
 */
interval_ms?: number, 
/**
 * The time between two samples. Present only if it is less than `interval_ms`.
 */
sample_interval_ms?: number, 
/**
 * The host's labels.
 */
labels?: Labels, 
/**
 * Main memory, in bytes.
 */
memory_total_bytes?: number, 
/**
 * When the host booted, by its own clock, to within 5 s.
 */
booted_ms?: number, 
/**
 * The resources that cause the host's level; absent when the level is LOW, or caused only by
 * the CPU.
 */
causes?: Array<string>, 
/**
 * How many samples were late, which means that they arrived after a sample at least 2 s newer.
 */
late_samples?: number, 
/**
 * When the last late sample arrived, by the server's clock.
 */
late_ms?: number, 
/**
 * How many samples the tracker has dropped since the server first saw the host.
 */
dropped_samples?: number, 
/**
 * How many of the host's items (such as containers) and lists need attention; absent if none
 * does.
 */
items?: ItemCounts, 
/**
 * Whether the host's tracker is up to date; absent while the tracker's version is unknown.
 */
tracker?: Tracker, };
