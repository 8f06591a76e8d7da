// Generated from the code by `make reference`; do not edit.
/**
 * How far back one tier reaches.
 */
export type TierExtent = { 
/**
 * `raw`, `10s`, `1m` or `1h`.
 */
tier: string, 
/**
 * For how long it is to be kept.
 */
kept_ms: number, 
/**
 * Where the tier begins, if that is later than its retention implies: older values were
 * deleted to free space, or come from a file format without this tier.
 */
since_ms?: number, };
