// Generated from the code by `make reference`; do not edit.
import type { HostName } from "./HostName";

/**
 * `POST /api/v1/machines/offers`: asks for the command that adds, renames or upgrades a host.
 */
export type NewInstallCommand = { 
/**
 * The name of the host; by default what it calls itself.
 */
host?: HostName, 
/**
 * Renames the host that has this name now to `host`.
 */
former_host?: HostName, 
/**
 * The name or address by which the host reaches the hub, without a port. By default the one
 * that the hub knows, else the one in this request, else that of the last added host.
 */
address?: string, 
/**
 * Whether the host sends through the relay. By default it does if the relay is on and this
 * request came over HTTPS, by another name than `localhost`.
 */
relay?: boolean, 
/**
 * Also installs the checker.
 */
checker?: boolean, 
/**
 * Declines the inspector, which runs as root.
 */
no_inspector?: boolean, 
/**
 * Has the host send the last log lines of failed units and containers. That needs the
 * inspector.
 */
failure_logs?: boolean, 
/**
 * Takes a name that is in use: this is the host that sends under it, or replaces it.
 */
replace?: boolean, 
/**
 * Finishes a rename after which the host sends under its new name already. There is no install
 * command.
 */
merge?: boolean, 
/**
 * Asks for the command that upgrades trackers. It works on any number of hosts, so the offer
 * stays `ready` until it ends. Only `address` and `relay` can be given with it.
 */
upgrade?: boolean, };
