/**
 * Loads items, such as containers, services and drives, from the whole fleet, and reloads them when
 * the server announces a change.
 */

import { untrack } from 'svelte';
import { alerts } from '../alerts/alerts.svelte';
import { fleet } from '../fleet/fleet.svelte';
import type { FleetItems } from '../generated';
import { Loader } from '../loader.svelte';
import { itemProblem } from '../messages/table';
import type { RequestError } from '../request';

/**
 * Delays a request until the user pauses typing or scrolling. Cancelling outdated requests would
 * not be enough, because the server finishes a search even if it is cancelled.
 */
const PAUSE_MS = 150;

/**
 * The maximum number of hosts in one request. The server allows 64, but the table rarely shows more
 * than 40.
 */
const MAX_HOSTS = 40;

/** The parameters of `GET /api/v1/items`; `undefined` means any. */
export type ItemQuery = Readonly<
  Partial<
    Record<
      'host' | 'kind' | 'state' | 'name' | 'text' | 'group' | 'sort' | 'order',
      string | undefined
    >
  >
> & { readonly limit: number };

/**
 * Loads the items for `query`. A change of `round` also reloads them. Creates effects: call it
 * during setup.
 */
export function loadItems(query: () => ItemQuery | undefined, round = () => 0): Loader<FleetItems> {
  const path = () => {
    const fields = Object.entries(query() ?? {}).filter(([, value]) => value !== undefined);
    const search = fields.map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`);
    return search.length > 0 ? `items?${search.join('&')}` : undefined;
  };
  return new Loader(path, {
    version: () => (fleet.itemsVersion ? `${fleet.itemsVersion} ${round()}` : undefined),
    pauseMs: (asked) => (/[?&](name|text|host)=/.test(asked) ? PAUSE_MS : 0),
  });
}

/** Calls `onResult` with each response or error, for as long as the calling effect lives. */
export function watchItems(
  query: ItemQuery,
  onResult: (response: FleetItems | RequestError) => void,
): void {
  const loader = loadItems(() => query);
  $effect(() => {
    const result = loader.problem ?? loader.response;
    if (result === undefined) return;
    untrack(() => {
      onResult(result);
    });
  });
}

/**
 * Loads the problems that have raised no alert, such as a pending reboot, for the hosts at
 * `indices`. The live data has only their number. Returns a reactive function that describes the
 * problems of one host. Creates effects: call it during setup.
 */
export function loadUnalertedProblems(indices: () => Uint32Array): (host: string) => string[] {
  const loader = loadItems(() => {
    const hosts = [...indices()].flatMap((index) => {
      const { host = '', items } = fleet.store.info(index) ?? {};
      const isAlerted = alerts.of(host).some(({ kind }) => kind === 'failed');
      return (items?.failed || items?.warning) && !isAlerted ? host : [];
    });
    const host = hosts.sort().slice(0, MAX_HOSTS).join();
    return host === '' ? undefined : { host, state: 'failed,warning', limit: 4 * MAX_HOSTS };
  });
  return (host) => {
    const { items = [], kinds = [] } = loader.latest ?? {};
    return items.filter((item) => item.host === host).map((item) => itemProblem(item, kinds));
  };
}
