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
 * The name under which the entry is saved. The hub may already have an entry with this name.
 */
name: string, 
/**
 * The entry's name in the other tool.
 */
title: string, 
/**
 * The entry's settings, including secrets from the uploaded file. Absent if the settings refer
 * to a file or an environment variable.
 */
table?: Record<string, unknown>, 
/**
 * Notes about the entry's settings that could not be converted.
 */
notes: Array<string>, };
