// Generated from the code by `make reference`; do not edit.
/**
 * The hosts that the dashboard shows. Each `look` replaces the one before.
 */
export type Look = { 
/**
 * The indices of the hosts whose rows are visible in the host table; at most 256.
 */
rows: Array<number>, 
/**
 * The names of the hosts that are shown in detail; at most 8.
 */
detail: Array<string>, 
/**
 * The metrics that are shown for all hosts. Each is a name, or a pattern such as
 * `container:*:memory`; at most 16.
 */
metrics?: Array<string>, };
