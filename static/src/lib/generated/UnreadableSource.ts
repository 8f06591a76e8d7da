// Generated from the code by `make reference`; do not edit.
/**
 * A data source that a tracker cannot read, with the server's explanation.
 */
export type UnreadableSource = { 
/**
 * Identifies the source and the cause; `unknown` if a newer tracker sent a code that this
 * server does not know.
 */
code: string, 
/**
 * The mount point of a disk, or the directory of a sensor.
 */
name?: string, 
/**
 * What the samples lack, and why.
 */
problem: string, 
/**
 * What to do about it on that host.
 */
remedy: string, };
