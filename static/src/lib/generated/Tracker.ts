// Generated from the code by `make reference`; do not edit.
/**
 * A host's tracker compared with the version of the server. For an offline host it is the last
 * known tracker.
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
