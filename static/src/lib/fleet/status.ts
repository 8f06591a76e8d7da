/**
 * Defines the status of a host, by which every view shows, counts and sorts it. The status says
 * whether somebody must act, and is independent of the host's level of usage: see `Store.status`.
 */

import type { Tone } from '../../ui/tone';

/** The worst first. An unknown host may be down, so it ranks above a warning. */
export const STATUSES = [
  'offline',
  'critical',
  'unknown',
  'warning',
  'paused',
  'off',
  'ok',
] as const;
export type Status = (typeof STATUSES)[number];

export const STATUS_TONES: Readonly<Record<Status, Tone>> = {
  offline: 'bad',
  critical: 'bad',
  unknown: 'unknown',
  warning: 'warning',
  paused: 'unknown',
  off: 'unknown',
  ok: 'good',
};

/** The status whose colours a tile gets. An acknowledged or silenced problem looks like a pause. */
export const drawnStatus = (status: Status, isQuiet: boolean): Status =>
  isQuiet && ['bad', 'warning'].includes(STATUS_TONES[status]) ? 'paused' : status;

/** Higher for a worse status; 0 for OK. */
export const urgency = (status: Status): number => STATUSES.length - 1 - STATUSES.indexOf(status);

export type Counts = Record<Status, number>;

export const noCounts = () => Object.fromEntries(STATUSES.map((one) => [one, 0])) as Counts;
