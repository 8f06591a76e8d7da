// Generated from the code by `make reference`; do not edit.
import type { HostName } from "./HostName";

/**
 * `POST /api/v1/machines/offers`: asks for the command that adds, renames or upgrades a host.
 */
export type NewInstallCommand = { 
/**
 * The name of the host; by default the host's own hostname.
 */
host?: HostName, 
/**
 * For a rename: the host's current name. `host` is then its new name.
 */
former_host?: HostName, 
/**
 * The name or address by which the host reaches the hub, without a port. The default is the
 * hub's configured address. Without one it is the address to which this request was sent, or
 * else the address that the last added host used.
 */
address?: string, 
/**
 * Whether the host sends through the relay. By default it does if the relay is on, and this
 * request was sent over HTTPS to a name other than `localhost`.
 */
relay?: boolean, 
/**
 * Also installs the checker.
 */
checker?: boolean, 
/**
 * Does not install the inspector, which runs as root.
 */
no_inspector?: boolean, 
/**
 * Makes the host send the last log lines of failed units and containers. That needs the
 * inspector.
 */
failure_logs?: boolean, 
/**
 * Allows a name that is already in use. Set it if this host already sends under that name, or
 * replaces the host that does.
 */
replace?: boolean, 
/**
 * Completes a rename when the host already sends under its new name. No install command is
 * created.
 */
merge?: boolean, 
/**
 * Asks for the command that upgrades trackers. It works on any number of hosts, so its stage
 * stays `ready` until it expires or is cancelled. Only `address` and `relay` can be given with
 * it.
 */
upgrade?: boolean, };
