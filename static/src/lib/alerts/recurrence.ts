/**
 * Splits a recurring alert into its episodes. A problem that keeps returning has a single alert,
 * and each occurrence is one episode. The functions have no side effects.
 */

import type { AlertEntry, AlertEpisode } from '../generated';

/** Whether an alert is active between two episodes, so that nothing is failing now. */
export const isDormant = ({ progress, cleared_ms }: AlertEntry): boolean =>
  cleared_ms === undefined && progress?.recurrence?.ended_ms !== undefined;

/** When the latest episode began. */
export const startOf = ({ progress, since_ms }: AlertEntry): number =>
  progress?.recurrence?.latest_ms ?? since_ms;

/** The alert with the times of its latest episode. */
export function latestEpisode(alert: AlertEntry): AlertEntry {
  const endMs = alert.progress?.recurrence?.ended_ms;
  return { ...alert, since_ms: startOf(alert), ...(endMs !== undefined && { cleared_ms: endMs }) };
}

/**
 * Converts each `ended` episode except the latest to a cleared alert. These alerts have no measured
 * values, because episodes store none.
 */
export function earlierEpisodes(alert: AlertEntry, ended: readonly AlertEpisode[]): AlertEntry[] {
  const { host, kind, resource, level } = alert;
  return ended
    .filter(({ from_ms }) => from_ms < startOf(alert))
    .map(({ id, from_ms, until_ms }) => ({
      id: `${id}@${from_ms}-${until_ms}`,
      host,
      kind,
      ...(resource !== undefined && { resource }),
      ...(level && { level }),
      since_ms: from_ms,
      timestamp_ms: until_ms,
      cleared_ms: until_ms,
    }));
}
