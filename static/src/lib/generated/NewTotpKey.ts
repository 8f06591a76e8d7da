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
 * The same as the text of a QR code.
 */
uri: string, };
