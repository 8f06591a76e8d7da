// Generated from the code by `make reference`; do not edit.
/**
 * A machine-readable cause of a check's state. Only the causes that affect the hub's decisions
 * have a code.
 */
export type CauseCode = "refused" | "disconnected" | "slow";
