// Generated from the code by `make reference`; do not edit.
import type { HostName } from "./HostName";

/**
 * An alert that will be raised if a resource stays beyond its threshold.
 */
export type PendingAlert = { 
/**
 * When the hold time is over, by the observer's clock.
 */
due_ms: number, 
/**
 * The name of the host.
 */
host: HostName, 
/**
 * The resource, such as `cpu`, `disk:/var` or `temperature`.
 */
resource: string, };
