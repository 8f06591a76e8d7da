// Generated from the code by `make reference`; do not edit.
import type { Inodes } from "./Inodes";

/**
 * One mounted file system.
 */
export type Disk = { 
/**
 * Where it is mounted.
 */
mount_point: string, 
/**
 * Size, in bytes.
 */
total_bytes: number, 
/**
 * In use, in bytes; at most the total.
 */
used_bytes: number, 
/**
 * Its inodes; absent when their number has no limit.
 */
inodes?: Inodes, };
