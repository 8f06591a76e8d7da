// Generated from the code by `make reference`; do not edit.
import type { CheckChannel } from "./CheckChannel";

/**
 * `GET /api/v1/checks/{check}/channels`.
 */
export type CheckChannels = { 
/**
 * The channels, soonest first.
 */
channels: Array<CheckChannel>, };
