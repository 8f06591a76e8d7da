// Generated from the code by `make reference`; do not edit.
import type { AlertKind } from "./AlertKind";
import type { HostName } from "./HostName";

/**
 * `POST /api/v1/silences`.
 */
export type NewSilence = { 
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
 * Its length, at most 30 days.
 */
for_ms: number, 
/**
 * The name of the user, 1–64 characters; ignored if a login or a proxy names the user.
 */
by?: string, 
/**
 * Why, at most 500 characters.
 */
reason?: string, };
