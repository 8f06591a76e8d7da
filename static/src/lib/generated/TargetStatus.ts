// Generated from the code by `make reference`; do not edit.
/**
 * How the notifications of one reaction fare. Times are milliseconds since the Unix epoch, UTC.
 */
export type TargetStatus = { 
/**
 * The name of the reaction in the rules file.
 */
name: string, 
/**
 * Its type, such as `ntfy`.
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
 * Since when it keeps failing; absent while it works, and after a passing failure.
 */
failing_since_ms?: number, };
