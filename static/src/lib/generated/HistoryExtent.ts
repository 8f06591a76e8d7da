// Generated from the code by `make reference`; do not edit.
import type { LeftOut } from "./LeftOut";
import type { TierExtent } from "./TierExtent";

/**
 * The limits of history, how far back it reaches, and what it lacks.
 */
export type HistoryExtent = { 
/**
 * The finest first.
 */
tiers: Array<TierExtent>, 
/**
 * The limit of its size; absent without one.
 */
max_bytes?: number, 
/**
 * Whether history is larger than that, and its remaining data is too new to delete.
 */
is_above_limit: boolean, 
/**
 * How much of a file of an older format is migrated; absent when there is nothing to migrate.
 */
migrated_percentage?: number, 
/**
 * What history did not store in the last hour: whole samples of up to 20 hosts, and single
 * values of up to 20 hosts.
 */
left_out: Array<LeftOut>, };
