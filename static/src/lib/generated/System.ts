// Generated from the code by `make reference`; do not edit.
/**
 * Facts about a host that rarely change.
 */
export type System = { 
/**
 * Operating system and its version.
 */
os?: string, 
/**
 * Version of the kernel.
 */
kernel?: string, 
/**
 * Model of the first CPU.
 */
cpu_model?: string, 
/**
 * Number of logical cores.
 */
cores?: number, 
/**
 * Version of the tracker that sent this.
 */
tracker_version?: string, };
