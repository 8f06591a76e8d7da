// Generated from the code by `make reference`; do not edit.
import type { CheckChannel } from "./CheckChannel";

/**
 * `GET /api/v1/checks/{check}/channels`.
 */
export type CheckChannels = { 
/**
 * The channels, soonest first. They are `null`, for unknown, unless the observer shares a
 * settings directory with the web server.
 */
channels: Array<CheckChannel> | null, };
