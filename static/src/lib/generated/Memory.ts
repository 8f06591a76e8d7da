// Generated from the code by `make reference`; do not edit.
/**
 * Main memory.
 */
export type Memory = { 
/**
 * All there is, in bytes.
 */
total_bytes: number, 
/**
 * The total less what is available to programs, in bytes; at most the total.
 */
used_bytes: number, 
/**
 * Copies of what is on disks, in bytes; at most the total. The system drops them when programs
 * need the room.
 */
cached_bytes?: number, 
/**
 * Holds nothing, in bytes; at most the total.
 */
free_bytes?: number, };
