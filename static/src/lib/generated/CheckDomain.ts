// Generated from the code by `make reference`; do not edit.
/**
 * The registration of a domain.
 */
export type CheckDomain = { 
/**
 * The latest expiry that any location knows; absent if none knows one.
 */
expires_ms?: number, 
/**
 * Whether fewer than the check's `domain_days` are left.
 */
needs_renewal: boolean, };
