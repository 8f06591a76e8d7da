// Generated from the code by `make reference`; do not edit.
/**
 * A converted check or job.
 */
export type ImportedEntry = { 
/**
 * `check`, which is saved in the part `checks`, or `job`, which is saved in the part `rules`.
 */
kind: 'check' | 'job', 
/**
 * The key of its table. The hub may have it already.
 */
name: string, 
/**
 * Its name in the other tool.
 */
title: string, 
/**
 * Its settings, with the file's secrets. Absent if they name a file or an environment
 * variable.
 */
table?: Record<string, unknown>, 
/**
 * The settings that it lost.
 */
notes: Array<string>, };
