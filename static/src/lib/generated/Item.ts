// Generated from the code by `make reference`; do not edit.
import type { ItemState } from "./ItemState";

/**
 * One thing in a list.
 */
export type Item = { 
/**
 * Unique in its list: 1–256 characters in one line.
 */
name: string, 
/**
 * Absent for a thing that only has numbers.
 */
state?: ItemState, 
/**
 * The state in words, such as `exited with 137`; at most 256 characters in one line.
 */
text?: string, 
/**
 * Since when it has its state, by the host's clock.
 */
since_ms?: number, 
/**
 * When the reading behind its state began, by the host's clock, if that was before its sample.
 */
read_ms?: number, 
/**
 * One for each column, within ±2^53. A value that is `null` or missing at the end is unknown.
 */
values?: Array<number | null>, 
/**
 * The unit of its values in columns without one.
 */
unit?: string, 
/**
 * Texts that describe it, such as its image; at most 8.
 */
facts?: { [key in string]: string }, 
/**
 * What is wrong, as the words after its name in an alert's title, such as `is on battery`.
 */
problem?: string, 
/**
 * How severe its state is, from 0. An open alert notifies again when this reaches a new high.
 */
severity?: number, 
/**
 * A command that shows more about its problem. It is only ever displayed.
 */
investigate?: string, 
/**
 * Whether it has disappeared from its host, which an operator may dismiss as intended.
 */
missing?: boolean, };
