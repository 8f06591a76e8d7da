// Generated from the code by `make reference`; do not edit.
/**
 * A period that ends now.
 */
export type Period = "24h" | "7d" | "30d" | "365d";
