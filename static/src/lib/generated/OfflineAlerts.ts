// Generated from the code by `make reference`; do not edit.
import type { OfflineAlert } from "./OfflineAlert";

/**
 * The offline alerts of all hosts, and of single ones.
 */
export type OfflineAlerts = { 
/**
 * The alert of hosts that are in no group and have no settings of their own.
 */
all: OfflineAlert, 
/**
 * The hosts whose own settings make a difference, and the host that was asked for.
 */
hosts: Record<string, OfflineAlerts['all']>, };
