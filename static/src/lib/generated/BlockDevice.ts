// Generated from the code by `make reference`; do not edit.
/**
 * The I/O activity of one physical or virtual disk, including all its partitions.
 */
export type BlockDevice = { 
/**
 * Name of the device, such as `sda`.
 */
name: string, 
/**
 * Reads since the last sample, per second.
 */
reads_per_second: number, 
/**
 * Writes since the last sample, per second.
 */
writes_per_second: number, 
/**
 * Bytes read per second, since the last sample.
 */
read_bytes_per_second: number, 
/**
 * Bytes written per second, since the last sample.
 */
written_bytes_per_second: number, 
/**
 * The share of time in which the device was reading or writing, 0–100.
 */
busy_percentage: number, };
