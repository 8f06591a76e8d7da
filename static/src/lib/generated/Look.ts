// Generated from the code by `make reference`; do not edit.
/**
 * The hosts that the dashboard shows. Each `look` replaces the one before.
 */
export type Look = { 
/**
 * Hosts shown in rows, by index; at most 256.
 */
rows: Array<number>, 
/**
 * Hosts shown in detail, by name; at most 8.
 */
detail: Array<string>, 
/**
 * Metrics shown of all hosts, by name or by a pattern such as `container:*:memory`; at
 * most 16.
 */
metrics?: Array<string>, };
