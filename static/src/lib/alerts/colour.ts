/**
 * Derives a level from an alert. The level gives the colour of the alert, and of the host or metric
 * that the alert is about. The functions have no side effects.
 */

import type { AlertEntry, HostStatus, Level } from '../generated';
import { LIST, partsOf } from './kinds';
import { isDormant } from './recurrence';
import { shows } from './series';

export type AlertLevel = Exclude<Level, 'LOW'>;

const HIGH_KINDS: readonly AlertEntry['kind'][] = [
  'level',
  'flapping',
  'filling',
  'failed',
  'missing',
];

/**
 * The level of an alert, never LOW. `undefined` for an alert about a whole host or the hub, such as
 * a wrong clock.
 */
export function levelOfAlert({ kind, level }: AlertEntry): AlertLevel | undefined {
  if (level !== undefined) return level === 'HIGH' ? level : 'MEDIUM';
  if (kind === 'unusual') return 'MEDIUM';
  return HIGH_KINDS.includes(kind) ? 'HIGH' : undefined;
}

/** The status that an alert gives its host, as the server decides it. It colours the alert too. */
export function statusOfAlert(alert: AlertEntry): HostStatus | undefined {
  const { kind, resource = '' } = alert;
  if (isDormant(alert)) return undefined;
  if (kind === 'silent' || kind === 'stopped') return 'offline';
  if (kind === 'failed' && partsOf(resource)[0] === LIST) return 'warning';
  return kind === 'pipeline' || levelOfAlert(alert) === 'HIGH' ? 'critical' : 'warning';
}

/** Whether an alert is about the metric `series`. */
export function isAbout({ resource, details }: AlertEntry, series: string): boolean {
  const sensor = resource === 'temperature' ? details?.sensor : undefined;
  return shows(series, sensor === undefined ? (resource ?? '') : `temperature:${sensor}`);
}

/** The highest level among the alerts that are failing now and match `isMeant`. */
function highestLevel(
  alerts: readonly AlertEntry[],
  isMeant: (alert: AlertEntry) => boolean,
): AlertLevel | undefined {
  const levels = alerts.filter(
    (one) => one.cleared_ms === undefined && !isDormant(one) && isMeant(one),
  );
  return (['HIGH', 'MEDIUM'] as const).find((level) => levels.map(levelOfAlert).includes(level));
}

/** The highest level of the alerts about `series`. A prefix such as `disk:` means all disks. */
export function alertLevelOf(
  alerts: readonly AlertEntry[],
  series: string,
): AlertLevel | undefined {
  // The free and used bytes of a disk are about its usage too.
  const family = ({ resource = '' }: AlertEntry) => resource.replace(/^disk_(free|used):/, 'disk:');
  return highestLevel(
    alerts,
    (alert) =>
      isAbout(alert, series) || (series.endsWith(':') && `${family(alert)}:`.startsWith(series)),
  );
}
