/** Values that tests share; not part of the page. */

import type { HeldList, Item, List } from '../generated';

export function hostListOf(
  items: Item[],
  hostList: Partial<HeldList> = {},
  list: Partial<List> = {},
): HeldList {
  const columns = [{ name: 'memory', unit: 'B' }];
  const whole: List = { kind: 'container', every_ms: 1_000, columns, items, ...list };
  const metrics: HeldList['metrics'] = {};
  for (const { name, values } of items) {
    for (const [position, { name: column, unit = '' }] of (whole.columns ?? []).entries()) {
      const value = values?.[position];
      if (typeof value === 'number') metrics[`${whole.kind}:${name}:${column}`] = { value, unit };
    }
  }
  return { list: whole, timestamp_ms: 1, metrics, ...hostList };
}
