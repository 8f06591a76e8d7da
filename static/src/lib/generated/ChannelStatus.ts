// Generated from the code by `make reference`; do not edit.
/**
 * The delivery status of one notification channel. Times are milliseconds since the Unix epoch.
 */
export type ChannelStatus = { 
/**
 * The channel's name in the rules file.
 */
name: string, 
/**
 * The channel's type, such as `ntfy`.
 */
kind: string, 
/**
 * When a notification was last delivered.
 */
last_success_ms?: number, 
/**
 * When an attempt last failed.
 */
last_failure_ms?: number, 
/**
 * The cause of that failure, without secrets.
 */
last_failure?: string, 
/**
 * Since when the channel has kept failing; absent while it works, and after a transient
 * failure.
 */
failing_since_ms?: number, };
