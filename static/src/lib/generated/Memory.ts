// Generated from the code by `make reference`; do not edit.
/**
 * Main memory.
 */
export type Memory = { 
/**
 * The total size, in bytes.
 */
total_bytes: number, 
/**
 * The total minus the memory that is available to programs, in bytes.
 */
used_bytes: number, 
/**
 * The file cache, in bytes; at most the total. The kernel frees it when programs need memory.
 */
cached_bytes?: number, 
/**
 * Completely unused memory, in bytes; at most the total.
 */
free_bytes?: number, };
