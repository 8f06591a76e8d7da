/**
 * Finds the items that are in history but no longer on their host, such as removed containers.
 * Pure.
 */

import { between, HOUR_MS, type TimeRange } from '../charts/range';
import type { HostList, StoredSeries } from '../generated';
import { isOfList, readMetric } from '../metrics';
import { listOf } from './item-charts';

export interface RemovedItem {
  readonly kind: string;
  readonly name: string;
  /** The start of the hour of its last value; 0 when history does not know it. */
  readonly lastHourMs: number;
}

/**
 * The removed items, most recent first. Unknown or truncated lists are skipped, because an item
 * that they lack may still exist.
 */
export function removedOf(
  lists: readonly HostList[],
  stored: readonly StoredSeries[],
): RemovedItem[] {
  const listed = new Set(
    lists.flatMap(({ list }) => list.items.map(({ name }) => `${list.kind}:${name}`)),
  );
  const removed = new Map<string, RemovedItem>();
  for (const { resource, last_hour_ms = 0 } of stored.filter((one) => isOfList(one.resource))) {
    const { kind, item: name = '' } = readMetric(resource);
    const [key, hostList] = [`${kind}:${name}`, listOf(kind, lists)];
    if (listed.has(key) || hostList?.unknown !== undefined || hostList?.list.omitted) continue;
    const lastHourMs = Math.max(last_hour_ms, removed.get(key)?.lastHourMs ?? 0);
    removed.set(key, { kind, name, lastHourMs });
  }
  return [...removed.values()].sort((a, b) => b.lastHourMs - a.lastHourMs);
}

/** The range of the last day in a removed item's history. */
export const lastDayOf = ({ lastHourMs }: RemovedItem): TimeRange | undefined =>
  between(lastHourMs - 23 * HOUR_MS, lastHourMs + HOUR_MS) ?? undefined;
