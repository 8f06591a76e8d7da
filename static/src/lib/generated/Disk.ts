// Generated from the code by `make reference`; do not edit.
import type { Inodes } from "./Inodes";

/**
 * One mounted file system.
 */
export type Disk = { 
/**
 * Where the file system is mounted.
 */
mount_point: string, 
/**
 * The total size, in bytes.
 */
total_bytes: number, 
/**
 * The used space, in bytes; at most the total.
 */
used_bytes: number, 
/**
 * The file system's inodes; absent when their number has no limit.
 */
inodes?: Inodes, };
