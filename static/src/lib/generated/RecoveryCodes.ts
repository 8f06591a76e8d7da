// Generated from the code by `make reference`; do not edit.
/**
 * The recovery codes for two-factor authentication.
 */
export type RecoveryCodes = { 
/**
 * Each of these can be used once instead of a code from the authenticator app. They are not
 * shown again.
 */
recovery_codes: Array<string>, };
