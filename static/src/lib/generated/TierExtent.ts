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
 * Where it begins, if that is later: older values were deleted to make room, or are from a format
 * without this tier.
 */
since_ms?: number, };
