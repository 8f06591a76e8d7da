// Generated from the code by `make reference`; do not edit.
/**
 * What a removal did, besides deleting history and alerts.
 */
export type RemovedHost = { 
/**
 * Whether it had a login, which has ended now. If not, it comes back unless its tracker is
 * stopped.
 */
has_lost_login: boolean, 
/**
 * Why some of what the dashboard had set for it is still there.
 */
settings_problem?: string, };
