// Generated from the code by `make reference`; do not edit.
import type { AlertKind } from "./AlertKind";
import type { HostName } from "./HostName";
import type { Repeat } from "./Repeat";

/**
 * `POST /api/v1/silences`.
 */
export type NewSilence = { 
/**
 * The host.
 */
host: HostName, 
/**
 * The silenced resource, such as `cpu`. If absent, the silence covers every resource and the
 * host itself. For the host `resources.checks`, `group:NAME` covers the checks and jobs in that
 * group, also those that join it later.
 */
resource?: string, 
/**
 * The kind of alert that is silenced. If absent, all kinds are silenced.
 */
kind?: AlertKind, 
/**
 * The duration of the silence, at most 30 days.
 */
for_ms: number, 
/**
 * The name of the user, 1–64 characters. Ignored if the user is signed in, or is named by a
 * reverse proxy.
 */
by?: string, 
/**
 * The reason for the silence, at most 500 characters.
 */
reason?: string, 
/**
 * When the silence begins; by default now. It must not be in the past, or more than two years
 * ahead.
 */
from_ms?: number, 
/**
 * The days on which the silence recurs, starting at `from_ms`. Each occurrence begins at the
 * same local time of day.
 */
repeat?: Repeat, 
/**
 * Whether the silence is maintenance, which does not count against uptime. Allowed only for a
 * whole host, or for checks.
 */
maintenance?: boolean, 
/**
 * What the public status page says about the maintenance, at most 500 characters.
 */
notice?: string, 
/**
 * The name of the only status page that shows the notice; `default` is the main page.
 */
status_page?: string, 
/**
 * Any id of at most 64 bytes. The dashboard lists and ends silences with the same one together.
 */
batch?: string, };
