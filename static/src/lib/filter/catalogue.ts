/**
 * Collects the fleet's labels and longest host name, for suggestions and column widths. The
 * functions have no side effects.
 */

import { titleOf } from '../fleet/names';
import type { Store } from '../fleet/store';

export interface Catalogue {
  /** The number of hosts by label name and value. The label that most hosts have comes first. */
  readonly labels: ReadonlyMap<string, ReadonlyMap<string, number>>;
  readonly longestName: string;
}

export function catalogueOf(store: Store): Catalogue {
  const labels = new Map<string, Map<string, number>>();
  const hosts = new Map<string, number>();
  let longestName = '';
  for (const index of store.all()) {
    const info = store.info(index);
    const [title, hostLabels] = [titleOf(info), info?.labels ?? {}];
    if (title.length > longestName.length) longestName = title;
    for (const name in hostLabels) {
      let values = labels.get(name);
      if (values === undefined) labels.set(name, (values = new Map<string, number>()));
      increment(values, hostLabels[name] ?? '');
      increment(hosts, name);
    }
  }
  const count = (name: string) => hosts.get(name) ?? 0;
  const sorted = [...labels].sort(([a], [b]) => count(b) - count(a) || (a < b ? -1 : 1));
  return { labels: new Map(sorted), longestName };
}

function increment(counts: Map<string, number>, key: string): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}
