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
 * Bytes received per second, since the last sample.
 */
received_bytes_per_second: number, 
/**
 * Bytes transmitted per second, since the last sample.
 */
transmitted_bytes_per_second: number, 
/**
 * Whether this interface's traffic is also counted by another interface of the host. That is
 * the case for a bridge, bond, VLAN or tunnel, whose traffic also passes a physical interface.
 * Totals exclude this interface.
 */
duplicate?: boolean, };
