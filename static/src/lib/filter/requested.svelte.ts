/**
 * Requests the data that the filter and the table need, but that the server does not send by
 * default: further metrics, and the hosts that have a certain item, such as a container.
 */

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

/** The errors of the filter's item searches, by `itemKey`. */
export const itemProblems = new SvelteMap<string, RequestError>();

/** Creates effects: call it once, during the app's setup. */
export function requestExtraData(): void {
  $effect(() => {
    const columns = route.view === 'table' ? [...table.columns, table.sortKey] : [];
    connection.subscribeToMetrics([
      ...columns.filter(isMetricColumn).map(metricOf),
      ...requestedMetrics(selection.filter),
    ]);
  });

  // Compare as a string, so that typing another term does not repeat the item searches.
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
