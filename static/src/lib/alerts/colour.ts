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
export function levelOfAlert({
  kind,
  level,
}: Pick<AlertEntry, 'kind' | 'level'>): AlertLevel | undefined {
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

/** Whether an alert is failing now, and is neither acknowledged nor silenced. */
export const isUrgent = (alert: AlertEntry): boolean =>
  (alert.cleared_ms ?? alert.acknowledged ?? alert.silenced_until_ms) === undefined &&
  !isDormant(alert);

/** The alerts about `series`. A prefix such as `disk:` means all disks. */
export function alertsAbout(alerts: readonly AlertEntry[], series: string): AlertEntry[] {
  // The free and used bytes of a disk are about its usage too.
  const family = ({ resource = '' }: AlertEntry) => resource.replace(/^disk_(free|used):/, 'disk:');
  return alerts.filter(
    (alert) =>
      isAbout(alert, series) || (series.endsWith(':') && `${family(alert)}:`.startsWith(series)),
  );
}

/** The highest level of the urgent alerts about `series`. */
export function alertLevelOf(
  alerts: readonly AlertEntry[],
  series: string,
): AlertLevel | undefined {
  const levels = alertsAbout(alerts, series).filter(isUrgent).map(levelOfAlert);
  return (['HIGH', 'MEDIUM'] as const).find((level) => levels.includes(level));
}
