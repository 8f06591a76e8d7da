// Generated from the code by `make reference`; do not edit.
import type { HostName } from "./HostName";
import type { UnknownReason } from "./UnknownReason";

/**
 * A list whose items are unknown.
 */
export type UnknownList = { 
/**
 * Its host.
 */
host: HostName, 
/**
 * Its kind.
 */
kind: string, 
/**
 * Why it is unknown.
 */
reason: UnknownReason, 
/**
 * Its error, in the words of its host.
 */
error?: string, 
/**
 * When its sample was taken, by the host's clock.
 */
timestamp_ms: number, };
