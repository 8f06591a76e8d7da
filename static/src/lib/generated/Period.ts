// Generated from the code by `make reference`; do not edit.
/**
 * A period over which uptime is reported. It ends at the current time, and is divided into bars of
 * equal length for a chart.
 */
export type Period = "24h" | "7d" | "30d" | "365d";
