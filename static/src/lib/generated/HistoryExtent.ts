// Generated from the code by `make reference`; do not edit.
import type { LeftOut } from "./LeftOut";
import type { TierExtent } from "./TierExtent";

/**
 * The limits of history, how far back it reaches, and what it lacks.
 */
export type HistoryExtent = { 
/**
 * How far back each tier reaches, the finest tier first.
 */
tiers: Array<TierExtent>, 
/**
 * The size limit of history; absent if there is no limit.
 */
max_bytes?: number, 
/**
 * Whether history is larger than `max_bytes`, and its remaining data is too new to delete.
 */
is_above_limit: boolean, 
/**
 * The progress of the migration from an older file format; absent when there is nothing to
 * migrate.
 */
migrated_percentage?: number, 
/**
 * The data that history did not store in the last hour. This lists up to 20 hosts that lost
 * whole samples, and up to 20 hosts that lost single values.
 */
left_out: Array<LeftOut>, };
