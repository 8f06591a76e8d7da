// Generated from the code by `make reference`; do not edit.
/**
 * The state of the way from trackers to this server.
 */
export type PipelineState = "flowing" | "idle" | "no_analyzer" | "stalled" | "hidden" | "unknown";
