/** Builds a host's lists for tests. */

import type { HostList, Item, List } from '../generated';

export function hostListOf(
  items: Item[],
  hostList: Partial<HostList> = {},
  list: Partial<List> = {},
): HostList {
  const columns = [{ name: 'memory', unit: 'B' }];
  const whole: List = { kind: 'container', every_ms: 1_000, columns, items, ...list };
  const metrics: HostList['metrics'] = {};
  for (const { name, values } of items) {
    for (const [position, { name: column, unit = '' }] of (whole.columns ?? []).entries()) {
      const value = values?.[position];
      if (typeof value === 'number') metrics[`${whole.kind}:${name}:${column}`] = { value, unit };
    }
  }
  return { list: whole, timestamp_ms: 1, metrics, ...hostList };
}
