// Generated from the code by `make reference`; do not edit.
import type { HostName } from "./HostName";
import type { InstallCommandLines } from "./InstallCommandLines";
import type { InstallStage } from "./InstallStage";
import type { NewInstallCommand } from "./NewInstallCommand";

/**
 * The install command for one host, and how far that host has come.
 */
export type InstallCommand = { 
/**
 * Names it in `DELETE /api/v1/machines/offers/{id}`.
 */
id: number, 
/**
 * What was asked for.
 */
asked: NewInstallCommand, 
/**
 * Who asked for it.
 */
by: string, 
/**
 * When its install command stops working.
 */
ends_ms: number, 
/**
 * How far the host has come.
 */
stage: InstallStage, 
/**
 * Secrets, while they work.
 */
lines?: InstallCommandLines, 
/**
 * The hub's address in the install commands. If it is unknown, they have `HUB` instead.
 */
address?: string, 
/**
 * The hub's TCP ports that the host must reach: the installer's and the broker's. Absent with
 * the relay.
 */
ports?: [number, number], 
/**
 * Whether the install commands use the relay.
 */
is_relayed: boolean, 
/**
 * The name of the host that ran an install command.
 */
host?: HostName, 
/**
 * Why it has failed; before its end, why the last host got no installer.
 */
problem?: string, };
