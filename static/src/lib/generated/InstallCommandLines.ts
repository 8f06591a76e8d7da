// Generated from the code by `make reference`; do not edit.
/**
 * One install command for each way to run the tracker.
 */
export type InstallCommandLines = { 
/**
 * For Linux, with systemd, OpenRC or neither.
 */
systemd: string, 
/**
 * For Linux with Docker. For an upgrade, it is the same command as in `systemd`.
 */
docker: string, 
/**
 * For macOS.
 */
launchd: string, 
/**
 * For Windows, in a PowerShell with administrator privileges.
 */
powershell: string, };
