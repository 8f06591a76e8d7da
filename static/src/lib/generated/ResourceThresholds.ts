// Generated from the code by `make reference`; do not edit.
/**
 * The percentages from which one resource counts as MEDIUM and as HIGH.
 */
export type ResourceThresholds = { 
/**
 * Name of the resource, as in [`ResourceLevel::name`].
 */
resource: string, 
/**
 * The percentage from which the resource is MEDIUM; at most `high`.
 */
medium: number, 
/**
 * The percentage from which the resource is HIGH.
 */
high: number, };
