// Generated from the code by `make reference`; do not edit.
/**
 * One process.
 */
export type Process = { 
/**
 * Process id.
 */
pid: number, 
/**
 * Name of the program.
 */
name: string, 
/**
 * CPU usage as a percentage of all cores, 0–100.
 */
cpu_percentage: number, 
/**
 * Resident memory, in bytes.
 */
memory_bytes: number, };
