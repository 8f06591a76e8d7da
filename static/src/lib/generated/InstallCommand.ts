// Generated from the code by `make reference`; do not edit.
import type { HostName } from "./HostName";
import type { InstallCommandLines } from "./InstallCommandLines";
import type { InstallStage } from "./InstallStage";
import type { NewInstallCommand } from "./NewInstallCommand";

/**
 * The install command for one host, and the progress of the installation.
 */
export type InstallCommand = { 
/**
 * The id for `DELETE /api/v1/machines/offers/{id}`.
 */
id: number, 
/**
 * The request that created this install command.
 */
asked: NewInstallCommand, 
/**
 * The user who made the request.
 */
by: string, 
/**
 * When the install command expires.
 */
ends_ms: number, 
/**
 * The progress of the installation.
 */
stage: InstallStage, 
/**
 * The commands to run on the host. They contain a secret, and are present only while they are
 * valid.
 */
lines?: InstallCommandLines, 
/**
 * The hub's address in the install commands. If it is unknown, the commands contain the
 * placeholder `HUB` instead.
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
 * Why the installation failed. While it is still in progress: why the last host that ran the
 * command did not get the installer.
 */
problem?: string, };
