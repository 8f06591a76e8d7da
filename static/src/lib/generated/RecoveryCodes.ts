// Generated from the code by `make reference`; do not edit.
/**
 * The recovery codes of a new second factor.
 */
export type RecoveryCodes = { 
/**
 * Each replaces a code of the app once. They are not shown again.
 */
recovery_codes: Array<string>, };
