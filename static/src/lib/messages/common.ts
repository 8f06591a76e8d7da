/** Defines the texts that several views share. */

import type { Status } from '../fleet/status';
import * as format from '../format';
import type { Level } from '../generated';

export const LEVEL_NAMES: Readonly<Record<Level, string>> = {
  HIGH: 'High',
  MEDIUM: 'Medium',
  LOW: 'Low',
};

export const STATUS_NAMES: Readonly<Record<Status, string>> = {
  offline: 'Offline',
  critical: 'Critical',
  unknown: 'Unknown',
  warning: 'Warning',
  paused: 'Paused',
  off: 'Off',
  ok: 'OK',
};

export const lastSeen = (ageMs: number): string => `Last seen ${format.age(ageMs)} ago`;

/** Shown beside a list whose order is frozen. */
export const ORDER_PAUSED = {
  text: 'Rows stay in place',
  explanation: 'The rows are not sorted again while the pointer or the focus is in the list.',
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
  entry: (what: string) => what.charAt(0).toUpperCase() + what.slice(1),
  notLoaded: 'The download failed. Reload the page and try again.',
  hosts: 'these hosts',
  processes: 'these processes',
} as const;

/** The badge of a paused host, check or job. */
export const PAUSED = 'Paused';

export const END_SILENCE = 'End silence';

export const actionsFor = (name: string) => `Actions for ${name}`;

export const forecastsFailed = (reason = 'the server cannot be reached') =>
  `Disk forecasts could not be loaded: ${withoutStop(reason)}.`;
