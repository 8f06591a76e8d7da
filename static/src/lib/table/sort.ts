/** Sorts the hosts of the table by a column, unless their order is frozen. */

import { NameRanks } from '../fleet/names';
import { urgency } from '../fleet/status';
import type { Store } from '../fleet/store';
import { FreezableList } from '../order-freeze.svelte';
import { labelText, labelValue, soonestFull } from './cells';
import {
  isLabelColumn,
  isMetricColumn,
  labelOf,
  metricOf,
  SORT_COLUMN,
  type Direction,
  type LabelColumn,
  type SortKey,
} from './columns';

/**
 * Sorts a copy of `indices`. Ties are sorted by name, so that rows do not keep swapping. Hosts
 * without the value come last in either direction.
 */
export function sorted(
  indices: Uint32Array,
  key: SortKey,
  direction: Direction,
  store: Store,
  ranks: Uint32Array,
  serverNowMs: number,
): Uint32Array {
  const sign = direction === 'ascending' ? 1 : -1;
  const rank = (index: number) => ranks[index] ?? 0;
  if (key === 'name') return indices.toSorted((a, b) => sign * (rank(a) - rank(b)));
  const values = sortValuesOf(indices, key, store, serverNowMs);
  return indices.toSorted((a, b) => {
    const [left, right] = [values[a] ?? NaN, values[b] ?? NaN];
    if (left === right) return rank(a) - rank(b);
    if (Number.isNaN(left)) return Number.isNaN(right) ? rank(a) - rank(b) : 1;
    if (Number.isNaN(right)) return -1;
    return sign * (left - right);
  });
}

/**
 * Each host's sort value, by index. Reading it once is cheaper than reading it in each comparison.
 */
function sortValuesOf(
  indices: Uint32Array,
  key: Exclude<SortKey, 'name'>,
  store: Store,
  serverNowMs: number,
): Float64Array {
  const values = new Float64Array(store.columns.level.length);
  if (key === 'labels' || isLabelColumn(key)) {
    const texts = Array.from(indices, (index) =>
      key === 'labels' ? labelText(store.info(index)) : labelValue(store.info(index), labelOf(key)),
    );
    const ranks = new Map([...new Set(texts)].sort().map((text, rank) => [text, rank]));
    indices.forEach((index, i) => {
      const text = texts[i];
      values[index] = text ? (ranks.get(text) ?? NaN) : NaN;
    });
  } else {
    const sortValue = sortValueOf(key, store, serverNowMs);
    for (const index of indices) values[index] = sortValue(index);
  }
  return values;
}

function sortValueOf(
  key: Exclude<SortKey, 'name' | 'labels' | LabelColumn>,
  store: Store,
  serverNowMs: number,
): (index: number) => number {
  const { columns } = store;
  // The earlier the time, the larger the age or uptime.
  if (key === 'age') return (index) => -(columns.receivedMs[index] ?? NaN);
  if (key === 'uptime') return (index) => -(store.info(index)?.booted_ms ?? NaN);
  if (key === 'full') return (index) => soonestFull(store, index)?.full_in_ms ?? NaN;
  if (isMetricColumn(key)) {
    const metric = metricOf(key);
    return (index) => store.metrics.value(metric, store.info(index)?.host ?? '');
  }
  const name = SORT_COLUMN[key];
  if (name === undefined) return (index) => urgency(store.status(index, serverNowMs));
  const column = columns[name];
  return (index) => column[index] ?? NaN;
}

/**
 * Indices from this number on are placeholders. A removed host gets a placeholder index, so that
 * its row stays in place while the order is frozen.
 */
const REMOVED = 2 ** 31;

export interface ListRequest {
  readonly sortKey: SortKey;
  readonly direction: Direction;
  /** The filter's text. */
  readonly filter: string;
  /** The host whose name was typed, which is listed first: `db-1` comes before a busier `db-10`. */
  readonly first?: number | undefined;
}

export class HostOrder {
  readonly #ranks = new NameRanks();
  /** Freezes the order by name, because a new snapshot may assign the indices to other hosts. */
  readonly #names = new FreezableList<string>((name) => name);

  /** Returns the indices of `hosts` in display order. */
  next(
    hosts: Uint32Array,
    request: ListRequest,
    isFrozen: boolean,
    store: Store,
    serverNowMs: number,
  ): Uint32Array {
    const { sortKey, direction, filter, first } = request;
    const order = sorted(hosts, sortKey, direction, store, this.#ranks.of(store), serverNowMs);
    if (first !== undefined && order.includes(first)) {
      // Move `first` to the front: shift the hosts before it down by one, and write it to slot 0.
      order.copyWithin(1, 0, order.indexOf(first))[0] = first;
    }
    const names = Array.from(order, (index) => store.info(index)?.host ?? '');
    const listed = this.#names.next(names, `${sortKey} ${direction} ${filter}`, isFrozen);
    if (listed === names) return order;
    return Uint32Array.from(listed, (name, position) => store.indexOf(name) ?? REMOVED + position);
  }
}
