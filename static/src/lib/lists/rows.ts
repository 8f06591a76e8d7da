/** The rows of the panel of a list: their states, order and search. Pure. */

import type { Direction } from '../columns';
import type { Column } from '../generated/Column';
import type { HeldList } from '../generated/HeldList';
import type { Item } from '../generated/Item';
import type { ItemState } from '../generated/ItemState';
import type { List } from '../generated/List';
import { sortByName } from '../names';
import { wordsTest } from '../search-words';
import { ITEM_STATES, shownState } from './states';

/** A number is the place of a column. */
export type RowKey = 'state' | 'name' | 'since' | number;

export interface RowOrder {
  readonly key: RowKey;
  readonly direction: Direction;
}

/** The order after the first click on a heading: the worst, the newest or the highest first. */
export const firstOrder = (key: RowKey): RowOrder => ({
  key,
  direction: key === 'name' ? 'ascending' : 'descending',
});

/** The items of a list by name, with the states to show. */
export function itemsOf({ list }: HeldList, isFresh: boolean): Item[] {
  return sortByName(list.items, ({ name }) => name).map((item) =>
    item.state === undefined ? item : { ...item, state: shownState(item.state, isFresh) },
  );
}

/** The items that match `text` by their name, state, text or facts. */
export function found(items: readonly Item[], text: string): Item[] {
  const matches = wordsTest(text);
  return items.filter(({ name, state, text: said, facts = {} }) =>
    matches([name, state, said, ...Object.values(facts)]),
  );
}

/** Sorts items that are in the order of their names. Those without the value come last. */
export function ordered(byName: readonly Item[], { key, direction }: RowOrder): readonly Item[] {
  const sign = direction === 'ascending' ? 1 : -1;
  if (key === 'name') return sign > 0 ? byName : byName.toReversed();
  const valueOf = ({ state, since_ms, values }: Item) => {
    if (key === 'state') return state && -ITEM_STATES.indexOf(state);
    return key === 'since' ? since_ms : (values?.[key] ?? undefined);
  };
  return byName.toSorted((a, b) => {
    const [left, right] = [valueOf(a), valueOf(b)];
    if (left !== undefined && right !== undefined) return sign * (left - right);
    return Number(left === undefined) - Number(right === undefined);
  });
}

/** The columns in which some item has a value, each with its place. */
export function filledColumns({ columns = [], items }: List): (Column & { place: number })[] {
  const all = columns.map((column, place) => ({ ...column, place }));
  return all.filter(({ place }) => items.some(({ values }) => typeof values?.[place] === 'number'));
}

/** Whether the numbers of a list leave its names too little room for texts and facts beside them. */
export const isWide = (list: List): boolean => filledColumns(list).length > 6;

/** The facts that are the same for all of several items. */
export function commonFacts([first, ...others]: readonly Item[]): Record<string, string> {
  const facts = others.length === 0 ? [] : Object.entries(first?.facts ?? {});
  return Object.fromEntries(
    facts.filter(([name, text]) => others.every((item) => item.facts?.[name] === text)),
  );
}

/** The worst state in lists; `undefined` when nothing needs attention. */
export function worstOf(lists: readonly HeldList[]): ItemState | undefined {
  const has = ({ list, unknown }: HeldList, wanted: ItemState) =>
    list.items.some(({ state }) => state === wanted) ||
    (wanted === 'unknown' && (unknown !== undefined || Boolean(list.omitted)));
  return ITEM_STATES.find((state) => state !== 'ok' && lists.some((held) => has(held, state)));
}
