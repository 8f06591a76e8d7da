// Generated from the code by `make reference`; do not edit.
/**
 * A host that has credentials at the broker.
 */
export type EnrolledHost = { 
/**
 * Its name.
 */
host: string, 
/**
 * Whether it is a cluster, whose nodes `HOST.NODE` share the login.
 */
is_cluster: boolean, };
