/**
 * Builds, sorts and searches the rows and columns of a table of items, such as containers or
 * drives. The functions have no side effects.
 */

import type { Sort } from '../../ui/sort';
import { LIST } from '../alerts/kinds';
import { wordsTest } from '../filter/search-words';
import { sortByName } from '../fleet/names';
import type { AlertEntry, Column, FleetItem, HostList, ItemState } from '../generated';
import type { Query } from '../route';
import { itemOfResource } from './item-charts';
import { ITEM_STATES, shownState } from './states';

/** An item of one host, in the same shape as the items that the server sends for the fleet. */
export type ItemRow = FleetItem & { readonly missing?: boolean };

/** The prefix of a numeric column in a sort key. The server accepts the same keys. */
export const COLUMN = 'column:';

export const WORST_FIRST: Sort = { by: 'state', direction: 'descending' };

/**
 * The sort order after a click on a heading. The first click sorts names alphabetically, and other
 * columns with the worst, newest or highest value first. The second click reverses that.
 */
export function nextSort(current: Sort | undefined, by: string): Sort {
  const isAscending =
    current?.by === by ? current.direction === 'descending' : by === 'name' || by === 'host';
  return { by, direction: isAscending ? 'ascending' : 'descending' };
}

/** The sort directions as the URL and the server spell them. */
export const ORDERS = { ascending: 'asc', descending: 'desc' } as const;

/** Parses the sort order in a URL; `undefined` if it has no valid one. */
export function readSort({ sort = '', order }: Query): Sort | undefined {
  if (!/^(name|host|state|since|column:[\w.-]{1,64})$/.test(sort)) return undefined;
  return { by: sort, direction: order === ORDERS.ascending ? 'ascending' : 'descending' };
}

/** The rows of a list, sorted by name. Unless `isFresh`, an OK state becomes unknown. */
export function rowsOf(host: string, { list, metrics }: HostList, isFresh: boolean): ItemRow[] {
  return sortByName(list.items, ({ name }) => name).map((item) => {
    const values = (list.columns ?? []).flatMap(({ name }) => {
      const metric = metrics[`${list.kind}:${item.name}:${name}`];
      return metric ? [[name, metric] as const] : [];
    });
    return {
      ...{ facts: {}, ...item, host, kind: list.kind, values: Object.fromEntries(values) },
      ...(item.state && { state: shownState(item.state, isFresh) }),
    };
  });
}

/** The rows that match `text` by their name, state, text or facts. */
export function found(rows: readonly ItemRow[], text: string): ItemRow[] {
  const matches = wordsTest(text);
  return rows.filter(({ name, state, text: said, facts }) =>
    matches([name, state, said, ...Object.values(facts)]),
  );
}

/** Sorts rows that are already sorted by name. Rows without the sorted value come last. */
export function ordered(byName: readonly ItemRow[], { by, direction }: Sort): readonly ItemRow[] {
  const sign = direction === 'ascending' ? 1 : -1;
  if (by === 'name') return sign > 0 ? byName : byName.toReversed();
  const valueOf = ({ state, since_ms, values }: ItemRow) => {
    if (by === 'state') return state && -ITEM_STATES.indexOf(state);
    return by === 'since' ? since_ms : values[by.slice(COLUMN.length)]?.value;
  };
  return byName.toSorted((a, b) => {
    const [left, right] = [valueOf(a), valueOf(b)];
    if (left !== undefined && right !== undefined) return sign * (left - right);
    return Number(left === undefined) - Number(right === undefined);
  });
}

/** The columns in which some row has a value. */
export const filledColumns = (columns: readonly Column[], rows: readonly ItemRow[]): Column[] =>
  columns.filter(({ name }) => rows.some(({ values }) => Object.hasOwn(values, name)));

/** More numeric columns than this leave too little space for the names. */
const MAX_COLUMNS = 5;

/**
 * The columns to show at first. If there are too many, only the columns for the items' use of the
 * host's CPU and memory are shown.
 */
export function mainColumns(filled: readonly Column[]): readonly Column[] {
  const parts = filled.filter(({ part_of }) => part_of !== undefined);
  return filled.length > MAX_COLUMNS && parts.length > 0 ? parts : filled;
}

/**
 * The facts (descriptive texts, such as a container's image) that are equal in all rows; none if
 * there is only one row.
 */
export function commonFacts([first, ...others]: readonly ItemRow[]): Record<string, string> {
  const facts = others.length === 0 ? [] : Object.entries(first?.facts ?? {});
  return Object.fromEntries(
    facts.filter(([name, text]) => others.every((row) => row.facts[name] === text)),
  );
}

/** The worst state in lists; `undefined` when nothing needs attention. */
export function worstOf(lists: readonly HostList[]): ItemState | undefined {
  const has = ({ list, unknown, unknown_omitted = 0 }: HostList, wanted: ItemState) =>
    list.items.some(({ state }) => state === wanted) ||
    (wanted === 'unknown' && (unknown !== undefined || unknown_omitted > 0));
  return ITEM_STATES.find(
    (state) => state !== 'ok' && lists.some((hostList) => has(hostList, state)),
  );
}

/** Reduces the lists to the problems that have no alert, and sorts the worst list first. */
export function unalerted(lists: readonly HostList[], alerts: readonly AlertEntry[]): HostList[] {
  const named = new Set(
    alerts.flatMap(({ kind, resource = '' }) =>
      kind === 'failed' ? [resource, itemOfResource(resource, lists)] : [],
    ),
  );
  const rank = (hostList: HostList) => ITEM_STATES.indexOf(worstOf([hostList]) ?? 'ok');
  return lists
    .filter(({ list, unknown }) => unknown === undefined || !named.has(`${LIST}:${list.kind}`))
    .map(({ list, ...hostList }) => {
      const items = list.items.filter(
        ({ name, state = 'ok' }) => state !== 'ok' && !named.has(`${list.kind}:${name}`),
      );
      return { ...hostList, list: { ...list, items } };
    })
    .filter((hostList) => worstOf([hostList]) !== undefined)
    .sort((a, b) => rank(a) - rank(b));
}
