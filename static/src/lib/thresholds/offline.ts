/** Loads the settings of the offline alert, and converts its form to edits. */

import type { Edit, OfflineAlerts, OfflineSettings } from '../generated';
import { PARTS } from '../settings/part.svelte';
import { valueAt, type Path } from '../settings/values';
import { whileTyping } from './api';

const PATHS = {
  is_often_off: ['expected_offline'],
  delay: ['silent', 'at_least'],
  shutdown_delay: ['stopped', 'hold'],
} as const;

export type OfflineKey = keyof typeof PATHS;
export type OfflineChanges = Partial<Pick<OfflineSettings, OfflineKey>>;

/** The path of a setting of `host`, or of all hosts. */
export const offlinePath = (host: string | undefined, key: OfflineKey): Path => [
  ...(host ? ['host', host] : ['default']),
  ...PATHS[key],
];

/** Loads the offline alerts, including that of `host`, and reloads them with the settings. */
export const loadOffline = (host: () => string | undefined = () => undefined) =>
  whileTyping<OfflineAlerts>(
    'offline-alerts',
    () => (host() ? { host: host() ?? '' } : {}),
    () => PARTS.rules.state?.revision,
  );

/** The edits for the `changed` fields. A value that is empty or inherited anyway is removed. */
export function offlineEdits(
  dashboardFile: unknown,
  host: string | undefined,
  inherited: OfflineSettings,
  changed: OfflineChanges,
): Edit[] {
  return (Object.keys(changed) as OfflineKey[]).flatMap((key) => {
    const value = changed[key] === '' || changed[key] === inherited[key] ? null : changed[key];
    const path = [...offlinePath(host, key)];
    return value === (valueAt(dashboardFile, path) ?? null) ? [] : { path, value };
  });
}
