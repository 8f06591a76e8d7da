/** The hosts of the table: sorted, or in the order that is held. */

import type { Direction, SortKey } from './columns';
import { HoldableList } from './held-order';
import { NameRanks } from './names';
import { sorted } from './sort';
import type { Store } from './store';

/** A removed host keeps its row while the order is held. Indices from here on stand for no host. */
const REMOVED = 2 ** 31;

export interface ListRequest {
  readonly sortKey: SortKey;
  readonly direction: Direction;
  /** The filter's text. */
  readonly filter: string;
  /** The host whose name was typed: `db-1` comes before a busier `db-10`. */
  readonly first?: number | undefined;
}

export class HostOrder {
  readonly #ranks = new NameRanks();
  /** By name: a new snapshot of the fleet may give the indices to other hosts. */
  readonly #names = new HoldableList<string>((name) => name);

  /** Indices of `hosts` in the order to list them in. */
  next(
    hosts: Uint32Array,
    request: ListRequest,
    isHeld: boolean,
    store: Store,
    serverNowMs: number,
  ): Uint32Array {
    const { sortKey, direction, filter, first } = request;
    const order = sorted(hosts, sortKey, direction, store, this.#ranks.of(store), serverNowMs);
    if (first !== undefined && order.includes(first)) {
      order.copyWithin(1, 0, order.indexOf(first))[0] = first;
    }
    const names = Array.from(order, (index) => store.info(index)?.host ?? '');
    const listed = this.#names.next(names, `${sortKey} ${direction} ${filter}`, isHeld);
    if (listed === names) return order;
    return Uint32Array.from(listed, (name, place) => store.indexOf(name) ?? REMOVED + place);
  }
}
