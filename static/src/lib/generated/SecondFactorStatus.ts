// Generated from the code by `make reference`; do not edit.
/**
 * `GET /api/v1/second-factor`: the state of the caller's two-factor authentication.
 */
export type SecondFactorStatus = { 
/**
 * Whether the caller can use two-factor authentication, which requires signing in with a
 * password.
 */
is_available: boolean, 
/**
 * Whether signing in needs a code.
 */
is_on: boolean, 
/**
 * How many recovery codes are unused.
 */
recovery_codes_left: number, };
