// Generated from the code by `make reference`; do not edit.
/**
 * `POST /api/v1/alerts/{id}/acknowledgement`.
 */
export type NewAcknowledgement = { 
/**
 * The name of the user, 1–64 characters; ignored if a login or a proxy names the user.
 */
by?: string, 
/**
 * A note, at most 500 characters.
 */
note?: string, };
