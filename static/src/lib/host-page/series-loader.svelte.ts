/**
 * Loads the names of the series that history has for a host. A host whose containers get ever-new
 * names has more than a page needs, so the older ones are loaded only on demand.
 */

import type { HostList, HostSeries, StoredSeries } from '../generated';
import { MAX_STORED_SERIES } from '../generated/constants';
import { Loader } from '../loader.svelte';

/**
 * How many series are loaded besides those of the listed items: the host's own, and those of the
 * most recently removed items. The limit is a multiple of this number, so that it seldom changes.
 */
const EXTRA_SERIES = 1_000;

interface Wanted {
  readonly host: string;
  /** What the host reports now; `undefined` if it is not live, which loads all series. */
  readonly lists: readonly HostList[] | undefined;
  /** The item whose page is open. Its series are loaded however old they are. */
  readonly item: string | undefined;
}

const pathOf = ({ host }: Wanted) => `hosts/${encodeURIComponent(host)}/series`;

export class SeriesLoader {
  #wantsAll = $state(false);
  readonly #wanted: () => Wanted | undefined;
  readonly #newest: Loader<HostSeries>;
  readonly #ofItem: Loader<HostSeries>;

  /** The `limit` of the request; `undefined` if it asks for as many series as it can get. */
  readonly #limit = $derived.by(() => {
    const lists = this.#wanted()?.lists;
    if (lists === undefined || this.#wantsAll) return undefined;
    let listed = 0;
    for (const { list } of lists) listed += list.items.length * ((list.columns?.length ?? 0) + 1);
    const limit = (Math.ceil(listed / EXTRA_SERIES) + 1) * EXTRA_SERIES;
    return limit < MAX_STORED_SERIES ? limit : undefined;
  });

  readonly series: readonly StoredSeries[] = $derived.by(() => [
    ...(this.response?.series ?? []),
    ...(this.#ofItem.response?.series ?? []),
  ]);

  /** Loads nothing while `wanted` returns `undefined`. Creates effects: call it during setup. */
  constructor(wanted: () => Wanted | undefined, version: () => unknown) {
    this.#wanted = wanted;
    this.#newest = new Loader(
      () => {
        const now = wanted();
        return now && pathOf(now) + (this.#limit === undefined ? '' : `?limit=${this.#limit}`);
      },
      { version },
    );
    this.#ofItem = new Loader(() => {
      const now = wanted();
      if (now?.item === undefined || !this.response?.truncated) return undefined;
      return `${pathOf(now)}?prefix=${encodeURIComponent(`${now.item}:`)}`;
    });
  }

  /** The response with the host's newest series. */
  get response(): HostSeries | undefined {
    return this.#newest.latest;
  }

  get isLoading(): boolean {
    return this.#newest.isLoading || this.#ofItem.isLoading;
  }

  /** Loads the older series too; `undefined` if there are no more to get. */
  get loadAll(): (() => void) | undefined {
    if (this.#limit === undefined || !this.response?.truncated) return undefined;
    return () => {
      this.#wantsAll = true;
    };
  }
}
