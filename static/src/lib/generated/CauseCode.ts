// Generated from the code by `make reference`; do not edit.
/**
 * The causes of a check's state on which the hub bases a decision.
 */
export type CauseCode = "refused" | "disconnected" | "slow";
