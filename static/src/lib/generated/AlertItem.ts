// Generated from the code by `make reference`; do not edit.
/**
 * A collector's description of an item, such as a container or a drive, and of its problem.
 */
export type AlertItem = { 
/**
 * The item's kind and name, such as `Drive Example A1`.
 */
title?: string, 
/**
 * What is wrong, such as `is on battery`.
 */
problem?: string, 
/**
 * A command that a person can run on the host to see more.
 */
investigate?: string, 
/**
 * Whether the item has disappeared from its host. An operator may dismiss such an alert.
 */
missing?: boolean, };
