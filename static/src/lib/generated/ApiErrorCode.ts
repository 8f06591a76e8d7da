// Generated from the code by `make reference`; do not edit.
/**
 * Identifies an error that a client must tell apart from others with the same status. Later
 * versions may add codes.
 */
export type ApiErrorCode = "history_off" | "users_file_unusable" | "needs_first_admin";
