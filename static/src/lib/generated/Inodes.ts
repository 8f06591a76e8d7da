// Generated from the code by `make reference`; do not edit.
/**
 * The inodes of a file system, which limit its number of files and directories.
 */
export type Inodes = { 
/**
 * The total number of inodes.
 */
total: number, 
/**
 * The number of inodes in use; at most the total.
 */
used: number, };
