/** Defines the texts that several views share. */

import type { HostState } from '../fleet/host-state';
import type { Grade } from '../fleet/levels';
import type { Freshness } from '../fleet/store';
import * as format from '../format';

export const LEVEL_NAMES: Readonly<Record<Grade, string>> = {
  OFFLINE: 'Offline',
  HIGH: 'High',
  UNKNOWN: 'Unknown',
  MEDIUM: 'Medium',
  LOW: 'Low',
};

export const STATE_NAMES: Readonly<Record<HostState, string>> = {
  offline: 'Offline',
  failed: 'Failed',
  high: 'High',
  highOrFailed: 'High or failed',
  unknown: 'Unknown',
  paused: 'Paused',
  warning: 'Warning',
  medium: 'Medium',
  ok: 'OK',
};

export const FRESHNESS_NAMES: Readonly<Record<Freshness, string>> = {
  fresh: '',
  late: 'late',
  offline: 'offline',
};

/** Shown beside a list whose order is frozen. */
export const ORDER_PAUSED = {
  text: 'Order paused',
  explanation: 'The order is paused while the pointer or the focus is in the list.',
} as const;

export function hosts(count: number): string {
  return `${format.count(count)} ${count === 1 ? 'host' : 'hosts'}`;
}

export function checks(count: number): string {
  return `${format.count(count)} ${count === 1 ? 'check' : 'checks'}`;
}

/** Removes the full stop from a reason, so that it can be part of a sentence. */
export function withoutStop(reason: string): string {
  return reason.replace(/\.$/, '');
}

export const CSV = {
  short: 'CSV',
  label: (what: string) => `Download ${what} as CSV`,
  notLoaded: 'The download failed. Reload the page and try again.',
  hosts: 'these hosts',
  processes: 'these processes',
} as const;

/** The badge of a paused host, check or job. */
export const PAUSED = 'Paused';
