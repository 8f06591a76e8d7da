// Generated from the code by `make reference`; do not edit.
/**
 * A systemd unit in the state `failed`.
 */
export type FailedService = { 
/**
 * The unit's name, such as `nginx.service`; at most 256 bytes.
 */
name: string, 
/**
 * When the unit failed, by the host's clock.
 */
since_ms?: number, };
