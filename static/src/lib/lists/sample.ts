/** Values that tests share; not part of the page. */

import type { HeldList } from '../generated/HeldList';
import type { Item } from '../generated/Item';
import type { List } from '../generated/List';

export function heldOf(
  items: Item[],
  held: Partial<HeldList> = {},
  list: Partial<List> = {},
): HeldList {
  const columns = [{ name: 'memory', unit: 'B' }];
  return {
    list: { kind: 'container', every_ms: 1_000, columns, items, ...list },
    timestamp_ms: 1,
    metrics: {},
    ...held,
  };
}
