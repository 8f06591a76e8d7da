// Generated from the code by `make reference`; do not edit.
import type { HostName } from "./HostName";

/**
 * When a disk or a pool will be full, if it keeps growing at its recent rate.
 */
export type DiskForecast = { 
/**
 * The name of the host.
 */
host: HostName, 
/**
 * The disk's mount point.
 */
mount_point: string, 
/**
 * The current usage, 0–100.
 */
percentage: number, 
/**
 * The estimated time until the disk is full. It is far less precise than its digits, and
 * 0 for a disk that is full.
 */
full_in_ms: number, 
/**
 * That time in round words, such as `about 5 months`; `no time` for a disk that is full.
 */
full_in: string, };
