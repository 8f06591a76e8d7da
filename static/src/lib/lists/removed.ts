/**
 * Finds the items that are in history but no longer on their host, such as removed containers. The
 * functions have no side effects.
 */

import { between, HOUR_MS, type TimeRange } from '../charts/range';
import type { HostList, StoredSeries } from '../generated';
import { isOfList, readMetric } from '../metrics';
import { listOf } from './item-charts';

export interface RemovedItem {
  readonly kind: string;
  readonly name: string;
  /** The time of the item's last value, rounded down to the hour; 0 if history lacks that time. */
  readonly lastHourMs: number;
}

/**
 * Returns the removed items, most recently seen first. An item counts as removed if history has a
 * series for it (`stored`), but the host no longer reports it in `lists`. The host has one list for
 * each kind of item, such as containers.
 *
 * If a list cannot be read (`unknown`) or omits items of an unknown state, an item that is missing
 * from it may still run. No item of that kind counts as removed then.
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
    if (listed.has(key) || hostList?.unknown !== undefined || hostList?.unknown_omitted) continue;
    const lastHourMs = Math.max(last_hour_ms, removed.get(key)?.lastHourMs ?? 0);
    removed.set(key, { kind, name, lastHourMs });
  }
  return [...removed.values()].sort((a, b) => b.lastHourMs - a.lastHourMs);
}

/** The range of the last day in a removed item's history. */
export const lastDayOf = ({ lastHourMs }: RemovedItem): TimeRange | undefined =>
  between(lastHourMs - 23 * HOUR_MS, lastHourMs + HOUR_MS) ?? undefined;
