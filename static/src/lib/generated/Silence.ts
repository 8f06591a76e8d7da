// Generated from the code by `make reference`; do not edit.
import type { AlertKind } from "./AlertKind";
import type { HostName } from "./HostName";
import type { Repeat } from "./Repeat";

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
 * When it began or begins. For a series: the running occurrence, or else the first.
 */
from_ms: number, 
/**
 * When that occurrence ends.
 */
until_ms: number, 
/**
 * The name of the user.
 */
by: string, 
/**
 * Why.
 */
reason?: string, 
/**
 * The days on which it occurs.
 */
repeat?: Repeat, 
/**
 * Whether its time is left out of uptime.
 */
maintenance?: boolean, 
/**
 * What the public status page says about the maintenance.
 */
notice?: string, 
/**
 * When the running or next occurrence begins. Only for a silence that repeats or has not
 * begun.
 */
next_from_ms?: number, 
/**
 * When that occurrence ends.
 */
next_until_ms?: number, };
