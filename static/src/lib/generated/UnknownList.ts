// Generated from the code by `make reference`; do not edit.
import type { HostName } from "./HostName";
import type { UnknownReason } from "./UnknownReason";

/**
 * A list whose items are unknown.
 */
export type UnknownList = { 
/**
 * The name of the host.
 */
host: HostName, 
/**
 * The kind of the list.
 */
kind: string, 
/**
 * Why the list is unknown.
 */
reason: UnknownReason, 
/**
 * The error message that the host reported for this list.
 */
error?: string, 
/**
 * When the sample with this list was taken, by the host's clock.
 */
timestamp_ms: number, };
