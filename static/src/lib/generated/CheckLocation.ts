// Generated from the code by `make reference`; do not edit.
import type { CauseCode } from "./CauseCode";
import type { HostName } from "./HostName";
import type { Vote } from "./Vote";

/**
 * The last result of a check at one location.
 */
export type CheckLocation = { 
/**
 * The location. Its metrics `check:<name>:<column>` have the history of the numbers.
 */
host: HostName, 
/**
 * What it says.
 */
vote: Vote, 
/**
 * The cause of a failure or a warning, or why the location has no vote.
 */
text?: string, 
/**
 * The cause in `text` as a code for programs; absent for a cause that has no code.
 */
cause_code?: CauseCode, 
/**
 * The scheme, host and port that it calls.
 */
target?: string, 
/**
 * Since when the check has its state there.
 */
since_ms?: number, 
/**
 * When the last attempt began, by the clock of its location.
 */
attempt_ms?: number, 
/**
 * How long the last attempt took.
 */
duration_ms?: number, 
/**
 * The percentage of pings without a reply.
 */
loss?: number, 
/**
 * The percentage of its lifetime that the certificate has left.
 */
certificate_left?: number, 
/**
 * Whether that is too little, by the rule `certificate` of the check.
 */
needs_renewal?: boolean, 
/**
 * The days until the certificate expires; negative afterwards.
 */
certificate_days?: number, };
