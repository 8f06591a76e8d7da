// Generated from the code by `make reference`; do not edit.
/**
 * A host's tracker beside the version of the server; for an offline host the last known one.
 */
export type Tracker = { "state": "outdated", 
/**
 * Its version.
 */
version: string, } | { "state": "current", 
/**
 * Its version.
 */
version: string, } | { "state": "absent" };
