// Generated from the code by `make reference`; do not edit.
import type { ItemState } from "./ItemState";

/**
 * One thing in a list, such as a container or a drive.
 */
export type Item = { 
/**
 * The item's name, which is unique in its list: 1–256 characters in one line.
 */
name: string, 
/**
 * The item's health; absent for an item that only has metrics.
 */
state?: ItemState, 
/**
 * A description of the state, such as `exited with 137`; at most 256 characters in one line.
 */
text?: string, 
/**
 * When the item entered its state, by the host's clock.
 */
since_ms?: number, 
/**
 * When the collector began to read this state, by the host's clock. Present only if that was
 * before the sample was taken.
 */
read_ms?: number, 
/**
 * One value for each column, within ±2^53. A value that is `null` or missing at the end is
 * unknown.
 */
values?: Array<number | null>, 
/**
 * The unit of the item's values in columns that have no unit.
 */
unit?: string, 
/**
 * Named texts that describe the item, such as its image; at most 8.
 */
facts?: { [key in string]: string }, 
/**
 * What is wrong, as the words that follow the item's name in an alert's title, such as
 * `is on battery`.
 */
problem?: string, 
/**
 * How severe the state is, from 0. While an alert is open, another notification is sent
 * whenever the severity exceeds its previous maximum.
 */
severity?: number, 
/**
 * A command that shows more about the problem. It is only displayed, never run.
 */
investigate?: string, 
/**
 * Whether the item has disappeared from its host. An operator may dismiss that as intended.
 */
missing?: boolean, };
