// Generated from the code by `make reference`; do not edit.
/**
 * `POST /api/v1/alerts/{id}/acknowledgement`.
 */
export type NewAcknowledgement = { 
/**
 * The name of the user, 1–64 characters. Ignored if the user is signed in, or is named by a
 * reverse proxy.
 */
by?: string, 
/**
 * A note, at most 500 characters.
 */
note?: string, };
