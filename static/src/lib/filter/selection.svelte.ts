/** Selects the hosts that match the filter in the URL, for all fleet views. */

import { untrack } from 'svelte';
import { alerts } from '../alerts/alerts.svelte';
import { clock } from '../clock.svelte';
import { fleet } from '../fleet/fleet.svelte';
import { route } from '../route.svelte';
import { catalogueOf, type Catalogue } from './catalogue';
import { dependsOnAlerts, isEmpty, parseFilter, type Filter } from './filter';
import { matcher, namedHost, withContainerNames } from './match';

/** The actions that keys in the filter field trigger on a view's results. */
export interface Results {
  openFirst(): void;
  focusFirst(): void;
}

class Selection {
  /** Derived separately, so that other changes of the URL do not run the filter again. */
  readonly #text: string = $derived(route.query.q ?? '');
  #results: Results | undefined;

  readonly #typed: Filter = $derived(parseFilter(this.#text));
  /** In a list of alerts, a word that matches no host may be the name of a check. */
  readonly #findsContainers = $derived(['table', 'map', 'wall'].includes(route.view));

  readonly filter: Filter = $derived(
    this.#findsContainers && fleet.membership > 0
      ? withContainerNames(this.#typed, fleet.store)
      : this.#typed,
  );
  /** Whether a word of the search is looked up among containers. */
  readonly isByContainer: boolean = $derived(this.filter !== this.#typed);
  readonly isFiltered: boolean = $derived(!isEmpty(this.filter));
  /** The matching hosts, unsorted. Updated with `fleet.version`. */
  readonly indices: Uint32Array = $derived.by(() => {
    const { filter } = this;
    if (fleet.version === 0) return new Uint32Array(0);
    const serverNowMs = untrack(() => clock.serverNowMs);
    const alerted = dependsOnAlerts(filter) ? alerts.indices : undefined;
    const matches = matcher(filter, fleet.store, serverNowMs, alerted);
    const all = Uint32Array.from(fleet.store.all());
    return this.isFiltered ? all.filter(matches) : all;
  });
  /** The index of the host whose name was typed in full. */
  readonly named: number | undefined = $derived(
    fleet.membership > 0 ? namedHost(this.filter, fleet.store) : undefined,
  );
  /** Recomputed only when hosts are added or removed, or their labels change. */
  readonly catalogue: Catalogue = $derived(
    fleet.membership > 0 ? catalogueOf(fleet.store) : { labels: new Map(), longestName: '' },
  );

  get results(): Results | undefined {
    return this.#results;
  }

  /** Connects the filter to the results of a view, until the returned function is called. */
  connect(results: Results): () => void {
    this.#results = results;
    return () => {
      if (this.#results === results) this.#results = undefined;
    };
  }
}

export const selection = new Selection();
