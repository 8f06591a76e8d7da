// Generated from the code by `make reference`; do not edit.
/**
 * How the CPU spent its time, all cores together, each 0–100. For the remaining time, the CPU was
 * idle.
 */
export type CpuModes = { 
/**
 * Time spent running programs.
 */
user: number, 
/**
 * Time spent in the kernel, including interrupts.
 */
system: number, 
/**
 * Idle time while a program waited for a disk. It does not count as CPU usage.
 */
iowait: number, 
/**
 * Time that the hypervisor gave to other virtual machines.
 */
steal: number, };
