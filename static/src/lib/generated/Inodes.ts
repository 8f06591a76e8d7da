// Generated from the code by `make reference`; do not edit.
/**
 * How many files and folders a file system has room for, whatever their size.
 */
export type Inodes = { 
/**
 * All there are.
 */
total: number, 
/**
 * In use; at most the total.
 */
used: number, };
