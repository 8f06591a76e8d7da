import { expect, it } from 'vitest';
import type { Item, List } from '../generated';
import { hostListOf } from './fixtures';
import { splitLists } from './kinds';
import { removedOf } from './removed';

const OK: Item[] = [{ name: 'a', state: 'ok' }];
const TWO = [{ name: 'x' }, { name: 'y' }];
const PARTS = [{ name: 'cpu', part_of: 'cpu' }];

it.each<[string, Item[], Partial<List>, string | undefined]>([
  ['a drive', OK, { item_title: 'Drive', columns: TWO }, 'tabLists'],
  ['a service', OK, { columns: [] }, 'tabLists'],
  ['a container without a state', [{ name: 'a' }], { columns: PARTS }, 'tabLists'],
  ['a pending reboot', OK, { item_title: 'Reboot', columns: [] }, 'facts'],
  ['pressure', [{ name: 'cpu' }], { item_title: 'Pressure', columns: TWO }, 'facts'],
  ['a list of no services', [], { columns: [] }, undefined],
])('%s is sorted by its description', (_, items, list, expected) => {
  const split = Object.entries(splitLists([hostListOf(items, {}, list)], []));
  expect(split.find(([, lists]) => lists.length > 0)?.[0]).toBe(expected);
});

it('a kind keeps its tab while its list is unknown, or history has its containers', () => {
  expect(splitLists([hostListOf([], { unknown: 'error' })], []).tabLists).toHaveLength(1);
  const empty = hostListOf([], {}, { columns: PARTS });
  expect(splitLists([empty], [{ kind: 'container' }]).tabLists).toHaveLength(1);
});

it('an item is removed when history has it and a whole list lacks it', () => {
  const stored = [
    { resource: 'container:a:memory', last_hour_ms: 9 },
    { resource: 'container:old:memory', last_hour_ms: 3 },
    { resource: 'container:old:state', last_hour_ms: 5 },
    { resource: 'disk:/var', last_hour_ms: 1 },
  ];
  expect(removedOf([hostListOf(OK)], stored)).toEqual([
    { kind: 'container', name: 'old', lastHourMs: 5 },
  ]);
  expect(removedOf([hostListOf(OK, { unknown: 'stale' })], stored)).toEqual([]);
  expect(removedOf([hostListOf(OK, { unknown_omitted: 1 }, { omitted: 1 })], stored)).toEqual([]);
  expect(removedOf([hostListOf(OK, {}, { omitted: 1 })], stored)).toHaveLength(1);
});
