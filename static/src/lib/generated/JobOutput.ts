// Generated from the code by `make reference`; do not edit.
/**
 * Lines that a job wrote. They may contain secrets, so `Debug` shows only their size.
 */
export type JobOutput = string;
