// Generated from the code by `make reference`; do not edit.
/**
 * A host that has credentials at the broker.
 */
export type EnrolledHost = { 
/**
 * The name of the host.
 */
host: string, 
/**
 * Whether the name belongs to a cluster, whose nodes are called `HOST.NODE` and share these
 * credentials.
 */
is_cluster: boolean, };
