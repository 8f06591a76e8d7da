// Generated from the code by `make reference`; do not edit.
/**
 * How far back one tier reaches.
 */
export type TierExtent = { 
/**
 * The name of the tier: `raw`, `10s`, `1m` or `1h`.
 */
tier: string, 
/**
 * The tier's configured retention.
 */
kept_ms: number, 
/**
 * Where the tier begins, if that is later than its retention implies: older values were
 * deleted to free space, or come from a file format without this tier.
 */
since_ms?: number, };
