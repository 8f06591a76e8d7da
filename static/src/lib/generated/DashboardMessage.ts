// Generated from the code by `make reference`; do not edit.
import type { Look } from "./Look";

/**
 * One text frame from the dashboard.
 */
export type DashboardMessage = { "type": "look" } & Look;
