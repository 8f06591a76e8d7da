// Generated from the code by `make reference`; do not edit.
/**
 * How the CPU spent its time, all cores together, each 0–100. It was idle for the rest.
 */
export type CpuModes = { 
/**
 * It ran programs.
 */
user: number, 
/**
 * It ran the kernel, interrupts included.
 */
system: number, 
/**
 * It was idle, and a program waited for a disk. This is not CPU in use.
 */
iowait: number, 
/**
 * It waited while the machine below this virtual one ran others.
 */
steal: number, };
