// Generated from the code by `make reference`; do not edit.
/**
 * A systemd unit in the state `failed`.
 */
export type FailedService = { 
/**
 * Its name, such as `nginx.service`; at most 256 bytes.
 */
name: string, 
/**
 * When it failed, by the host's clock.
 */
since_ms?: number, };
