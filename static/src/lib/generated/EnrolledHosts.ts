// Generated from the code by `make reference`; do not edit.
import type { EnrolledHost } from "./EnrolledHost";
import type { InstallCommand } from "./InstallCommand";

/**
 * `GET /api/v1/machines`: the hosts with credentials, and the install command for a new one.
 */
export type EnrolledHosts = { 
/**
 * Changes with each step of an offer, and with each removal.
 */
revision: number, 
/**
 * Whether `resources hub serve` takes the requests of this server. Without it there are no
 * offers, and the logins are unknown.
 */
is_served: boolean, 
/**
 * Whether hosts can send through the relay of this server.
 */
has_relay: boolean, 
/**
 * What the hub calls itself; absent with Docker Compose.
 */
hub?: string, 
/**
 * The hosts that were added to the hub, by name.
 */
logins: Array<EnrolledHost>, 
/**
 * The newest offer, also after its end.
 */
offer?: InstallCommand, 
/**
 * Why settings of a renamed or removed host still have its former name. The server retries.
 */
settings_problem?: string, };
