// Generated from the code by `make reference`; do not edit.
/**
 * Whether samples from the trackers reach this server, and if not, why.
 */
export type PipelineState = "flowing" | "idle" | "no_analyzer" | "stalled" | "hidden" | "unknown";
