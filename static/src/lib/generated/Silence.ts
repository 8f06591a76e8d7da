// Generated from the code by `make reference`; do not edit.
import type { AlertKind } from "./AlertKind";
import type { HostName } from "./HostName";

/**
 * A time without notifications about a host, or a part of it.
 */
export type Silence = { 
/**
 * Identifies the silence.
 */
id: string, 
/**
 * The host.
 */
host: HostName, 
/**
 * The resource; when absent, every resource and the host itself.
 */
resource?: string, 
/**
 * The kind of condition; every one when absent.
 */
kind?: AlertKind, 
/**
 * When it began.
 */
from_ms: number, 
/**
 * When it ends.
 */
until_ms: number, 
/**
 * The name of the user.
 */
by: string, 
/**
 * Why.
 */
reason?: string, };
