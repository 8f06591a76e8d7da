// Generated from the code by `make reference`; do not edit.
/**
 * The settings of the offline alert.
 */
export type OfflineSettings = { 
/**
 * `silent.enabled`.
 */
is_enabled: boolean, 
/**
 * `stopped.enabled`.
 */
is_enabled_for_shutdown: boolean, 
/**
 * `expected_offline`.
 */
is_often_off: boolean, 
/**
 * `silent.at_least`, as it could be written in a file.
 */
delay: string, 
/**
 * `stopped.hold`, as it could be written in a file.
 */
shutdown_delay: string, };
