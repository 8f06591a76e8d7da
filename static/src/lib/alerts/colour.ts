/**
 * Derives a level from an alert. The level gives the colour of the alert, and of the host or metric
 * that the alert is about. The functions have no side effects.
 */

import type { AlertEntry, Level } from '../generated';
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

/** Whether an alert is about the metric `series`. */
export function isAbout({ resource, details }: AlertEntry, series: string): boolean {
  const sensor = resource === 'temperature' ? details?.sensor : undefined;
  return shows(series, sensor === undefined ? (resource ?? '') : `temperature:${sensor}`);
}

/** The highest level among the alerts that are failing now and match `isMeant`. */
export function highestLevel(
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
  return highestLevel(
    alerts,
    (alert) =>
      isAbout(alert, series) ||
      (series.endsWith(':') && `${alert.resource ?? ''}:`.startsWith(series)),
  );
}

/** The level of `series`: its `analysedLevel`, unless an alert about it has a higher one. */
export function withAlerts<Analysed extends Level | 'UNKNOWN' | undefined>(
  analysedLevel: Analysed,
  alerts: readonly AlertEntry[],
  series: string,
): Analysed | AlertLevel {
  return analysedLevel === 'HIGH' ? analysedLevel : (alertLevelOf(alerts, series) ?? analysedLevel);
}

/**
 * The lowest levels at which a host with these alerts may be shown. The five entries are for the
 * host itself, its CPU, memory, swap and disks. They are encoded as in the host store: 0 for no
 * minimum, 1 for MEDIUM, 2 for HIGH.
 */
export function minLevels(alerts: readonly AlertEntry[]): number[] {
  const about = ['cpu', 'memory', 'swap', 'disk:'].map((series) => alertLevelOf(alerts, series));
  // An alert about the free or used bytes of any disk also colours the disk column.
  about[3] ??= highestLevel(alerts, ({ resource = '' }) => /^disk_(free|used):/.test(resource));
  // An alert without a level, such as one about a wrong clock, makes the host MEDIUM.
  const hasAny = alerts.some((one) => one.cleared_ms === undefined && !isDormant(one));
  const hostLevel =
    highestLevel(alerts, ({ resource }) => resource !== undefined) ?? (hasAny && 'MEDIUM');
  return [hostLevel, ...about].map((level) => (level === 'HIGH' ? 2 : level ? 1 : 0));
}
