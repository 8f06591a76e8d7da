// Generated from the code by `make reference`; do not edit.
/**
 * A host's tracker compared with the version of the server. For an offline host it is the last
 * known tracker.
 */
export type Tracker = { "state": "outdated", 
/**
 * The tracker's version.
 */
version: string, } | { "state": "current", 
/**
 * The tracker's version.
 */
version: string, } | { "state": "absent" };
