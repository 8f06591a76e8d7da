/** Builds alerts for tests. */

import type { AlertEntry } from '../generated';

export const MINUTE_MS = 60_000;

export function alertOf(more: Partial<AlertEntry> = {}): AlertEntry {
  return {
    id: 'a',
    host: 'web-1',
    resource: 'cpu',
    kind: 'level',
    level: 'HIGH',
    percentage: 93.4,
    text: { summary: 'CPU at 93%', cause: '' },
    since_ms: 100 * MINUTE_MS,
    timestamp_ms: 100 * MINUTE_MS,
    ...more,
  };
}
