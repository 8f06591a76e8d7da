// Generated from the code by `make reference`; do not edit.
/**
 * A key for an authenticator app.
 */
export type NewTotpKey = { 
/**
 * The key in base 32, to type into the app.
 */
key: string, 
/**
 * The key as an `otpauth://` URI, to show as a QR code.
 */
uri: string, };
