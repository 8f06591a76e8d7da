// Generated from the code by `make reference`; do not edit.
import type { HostName } from "./HostName";

/**
 * A period in which a check or host was down, and not in maintenance.
 */
export type Outage = { 
/**
 * When the outage began.
 */
from_ms: number, 
/**
 * When the outage ended, or the state became unknown; absent while the outage lasts.
 */
until_ms?: number, 
/**
 * The cause at the start of the outage, such as `timed out` or `restarted`.
 */
cause: string, 
/**
 * The locations at which the check failed; empty for the outage of a host.
 */
places: Array<HostName>, };
