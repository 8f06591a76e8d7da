/**
 * Holds the host table's sort order and columns, from the URL or else from the user's last choice.
 */

import { MediaQuery } from 'svelte/reactivity';
import { OrderFreeze } from '../order-freeze.svelte';
import { route } from '../route.svelte';
import { loadChoice, storeChoice } from '../storage';
import {
  CARD_COLUMNS,
  DEFAULT_COLUMNS,
  firstDirection,
  formatColumns,
  isSortKey,
  parseColumns,
  type Direction,
  type HostColumn,
  type SortKey,
} from './columns';

class Table {
  readonly #phone = new MediaQuery('(width <= 40rem)');
  #storedOrder = $state.raw({ sort: loadChoice('sort'), order: loadChoice('order') });
  #storedColumns = $state(loadChoice('columns'));
  /** The sort column and direction always come from the same source: the URL or the storage. */
  readonly #order = $derived(
    (route.query.sort ?? route.query.order) === undefined ? this.#storedOrder : route.query,
  );

  /** The listed hosts in their order, while the table is shown. */
  listed: (() => ArrayLike<number>) | undefined;
  /** Freezes the order while the list is in use. */
  readonly orderFreeze = new OrderFreeze();
  readonly sortKey: SortKey = $derived(isSortKey(this.#order.sort) ? this.#order.sort : 'level');
  readonly direction: Direction = $derived.by(() => {
    const { order } = this.#order;
    return order === 'ascending' || order === 'descending' ? order : firstDirection(this.sortKey);
  });
  /** Derived separately, so that other changes of the URL do not create a new list of columns. */
  readonly #columnsText = $derived(route.query.columns ?? this.#storedColumns);
  /**
   * Whether hosts are shown as cards. This uses the same breakpoint as the style sheets use for
   * phones.
   */
  readonly isCards = $derived(this.#phone.current);
  readonly defaults = $derived(this.isCards ? CARD_COLUMNS : DEFAULT_COLUMNS);
  readonly columns: readonly HostColumn[] = $derived(
    parseColumns(this.#columnsText, this.defaults),
  );
  /** The chosen columns that do not fit. */
  hidden: readonly HostColumn[] = $state.raw([]);

  /** Without a direction, sorting by the same column again reverses the order. */
  sortBy(key: SortKey, direction?: Direction): void {
    const reversed = this.direction === 'ascending' ? 'descending' : 'ascending';
    const next = orderQuery(key, direction ?? (key === this.sortKey ? reversed : undefined));
    // Write the old order into the current history entry first. If that entry had no order, the
    // back button would fall back to the stored order, which is about to change.
    route.change(orderQuery(this.sortKey, this.direction), 'replace');
    route.change(next);
    this.#storedOrder = next;
    storeChoice('sort', next.sort);
    storeChoice('order', next.order);
    // Most hosts have no forecast, so this order says nothing without its column.
    if (key === 'full' && !this.columns.includes(key)) this.choose([...this.columns, key]);
  }

  choose(columns: readonly HostColumn[]): void {
    this.#storedColumns = formatColumns(columns, this.defaults);
    storeChoice('columns', this.#storedColumns);
    route.change({ columns: this.#storedColumns }, 'replace');
  }
}

function orderQuery(sort: SortKey, direction: Direction | undefined) {
  const order = direction === firstDirection(sort) ? undefined : direction;
  return { sort, order };
}

export const table = new Table();
