// Generated from the code by `make reference`; do not edit.
import type { AlertKind } from "./AlertKind";
import type { HostName } from "./HostName";
import type { Repeat } from "./Repeat";

/**
 * A period without notifications about a host, or about one of its resources.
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
 * The silenced resource, such as `cpu`. If absent, the silence covers every resource and the
 * host itself.
 */
resource?: string, 
/**
 * The kind of alert that is silenced. If absent, all kinds are silenced.
 */
kind?: AlertKind, 
/**
 * When the silence began or begins. For a recurring silence, this is the start of the running
 * occurrence, or of the first occurrence if none is running.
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
 * The reason for the silence.
 */
reason?: string, 
/**
 * The days on which the silence recurs.
 */
repeat?: Repeat, 
/**
 * Whether the silence is maintenance, which does not count against uptime.
 */
maintenance?: boolean, 
/**
 * What the public status page says about the maintenance.
 */
notice?: string, 
/**
 * The name of the only status page that shows the notice; `default` is the main page.
 */
status_page?: string, 
/**
 * Identifies the silences that were created together.
 */
batch?: string, 
/**
 * The id of the silence of a group of checks, if this is its copy for one of them.
 */
copy_of?: string, 
/**
 * When the running or next occurrence begins. Only for a silence that repeats or has not
 * begun.
 */
next_from_ms?: number, 
/**
 * When that occurrence ends.
 */
next_until_ms?: number, 
/**
 * Only in the response that creates the silence: says if no status page shows its notice.
 */
warning?: string, };
