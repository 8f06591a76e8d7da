// Generated from the code by `make reference`; do not edit.
import type { DiskForecast } from "./DiskForecast";

/**
 * The disks and pools that are full, or are growing steadily.
 */
export type Forecasts = { 
/**
 * The disk that will be full first comes first.
 */
disks: Array<DiskForecast>, };
