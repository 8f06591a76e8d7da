// Generated from the code by `make reference`; do not edit.
import type { OfflineSettings } from "./OfflineSettings";

/**
 * The offline alert of one host, or of all hosts.
 */
export type OfflineAlert = { 
/**
 * The settings that apply now, unless the host is paused.
 */
effective: OfflineSettings, 
/**
 * The settings that would apply without those that were made for it in the dashboard.
 */
inherited: OfflineSettings, };
