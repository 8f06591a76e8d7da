// Generated from the code by `make reference`; do not edit.
/**
 * Traffic of one network interface.
 */
export type Network = { 
/**
 * Name of the interface.
 */
interface: string, 
/**
 * Received since the last sample, in bytes a second.
 */
received_bytes_per_second: number, 
/**
 * Transmitted since the last sample, in bytes a second.
 */
transmitted_bytes_per_second: number, 
/**
 * Whether other interfaces of the host count the same traffic, as those below a bridge, bond,
 * VLAN or tunnel do. Totals exclude this interface.
 */
duplicate?: boolean, };
