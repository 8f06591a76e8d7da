// Generated from the code by `make reference`; do not edit.
/**
 * What a removal did, besides deleting history and alerts.
 */
export type RemovedHost = { 
/**
 * Whether the host had credentials, which are now revoked. If not, the host reappears unless
 * its tracker is stopped.
 */
has_lost_login: boolean, 
/**
 * Why some of the dashboard's settings for this host could not be removed.
 */
settings_problem?: string, };
