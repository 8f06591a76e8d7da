/** Asks the server for what filter and table need beyond the rows: other metrics, and items. */

import { SvelteMap } from 'svelte/reactivity';
import { fleet } from '../fleet/fleet.svelte';
import { watchItems } from '../lists/fleet-items.svelte';
import { connection } from '../live/connection.svelte';
import { RequestError } from '../request';
import { route } from '../route.svelte';
import { isMetricColumn, metricOf } from '../table/columns';
import { table } from '../table/table.svelte';
import { itemKey, requestedItems, requestedMetrics, type WantedItem } from './filter';
import { selection } from './selection.svelte';

/** Why the hosts with an item of the filter are unknown, by `itemKey`. */
export const itemProblems = new SvelteMap<string, RequestError>();

/** Creates effects: to be called once, while the page is set up. */
export function requestExtraData(): void {
  $effect(() => {
    const columns = route.view === 'table' ? [...table.columns, table.sortKey] : [];
    connection.subscribeToMetrics([
      ...columns.filter(isMetricColumn).map(metricOf),
      ...requestedMetrics(selection.filter),
    ]);
  });

  // As a text, so that typing another term does not read the items again.
  const wanted = $derived(JSON.stringify(requestedItems(selection.filter)));
  $effect(() => {
    const items = JSON.parse(wanted) as WantedItem[];
    fleet.keepItemHosts(items.map(itemKey));
    for (const item of items) {
      const key = itemKey(item);
      watchItems({ ...item, limit: 0 }, (response) => {
        if (response instanceof RequestError) {
          itemProblems.set(key, response);
        } else {
          itemProblems.delete(key);
          fleet.setItemHosts(key, response.hosts);
        }
      });
    }
    return () => {
      itemProblems.clear();
    };
  });
}
