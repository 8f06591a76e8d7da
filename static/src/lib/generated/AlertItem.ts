// Generated from the code by `make reference`; do not edit.
/**
 * The collector's words for an item and its problem.
 */
export type AlertItem = { 
/**
 * Its name with its kind, such as `Drive Example A1`.
 */
title?: string, 
/**
 * What is wrong, such as `is on battery`.
 */
problem?: string, 
/**
 * A command that shows more, to be run on the host by a person.
 */
investigate?: string, 
/**
 * Whether it has disappeared from its host, which an operator may dismiss.
 */
missing?: boolean, };
