import { expect, it } from 'vitest';
import type { Item } from '../generated/Item';
import { itemValue, problemsOf } from '../words/lists';
import { commonFacts, filledColumns, firstOrder, found, itemsOf, ordered, worstOf } from './rows';
import { heldOf } from './sample';

const HELD = heldOf([
  { name: 'web-10', state: 'ok', values: [5] },
  { name: 'web-2', state: 'ok', values: [9], facts: { image: 'Nginx:1' } },
  { name: 'new', state: 'unknown', values: [null] },
  { name: 'db', state: 'warning', values: [7] },
  { name: 'mail', state: 'failed', text: 'exited with 137' },
]);
const ITEMS = itemsOf(HELD, true);
const names = (items: readonly Item[]) => items.map(({ name }) => name).join(' ');

it('the worst items come first, and equal ones by name', () => {
  expect(names(ordered(ITEMS, firstOrder('state')))).toBe('mail db new web-2 web-10');
});

it('items without a value come last in either direction', () => {
  expect(names(ordered(ITEMS, firstOrder(0)))).toBe('web-2 db web-10 mail new');
  expect(names(ordered(ITEMS, { key: 0, direction: 'ascending' }))).toBe(
    'web-10 db web-2 mail new',
  );
});

it('the search finds items by name, state, text and facts', () => {
  const texts = ['WEB ', 'failed', '137 mail', 'nginx', 'db 137'];
  expect(texts.map((text) => names(found(ITEMS, text)))).toEqual([
    'web-2 web-10',
    'mail',
    'mail',
    'web-2',
    '',
  ]);
});

it('no item of a host without new samples is ok, and a failed one stays failed', () => {
  expect(itemsOf(HELD, false).map(({ state }) => state)).toEqual([
    'warning',
    'failed',
    'unknown',
    'unknown',
    'unknown',
  ]);
});

it('an unknown or shortened list needs attention, also without items', () => {
  expect(worstOf([heldOf([{ name: 'db', state: 'ok' }, { name: 'fan' }])])).toBeUndefined();
  expect(worstOf([heldOf([], { unknown: 'stale' })])).toBe('unknown');
  expect(worstOf([heldOf([], {}, { omitted: 3 })])).toBe('unknown');
  expect(worstOf([heldOf([], { unknown: 'error' }), HELD])).toBe('failed');
});

it('the problems of a list name its items', () => {
  expect(problemsOf(HELD)).toBe('Failed: mail. Warning: db. Unknown: new.');
  expect(problemsOf(heldOf([], { unknown: 'stale' }))).toBe('The list is out of date.');
  expect(problemsOf(heldOf([], {}, { omitted: 3 }))).toBe('Left out: 3 items.');
});

it('a column without any value is left out, and a fact that all items share stands once', () => {
  const items = [
    { name: 'a', values: [null, 0], facts: { engine: 'docker', image: 'x' } },
    { name: 'b', facts: { engine: 'docker', image: 'y' } },
  ];
  const { list } = heldOf(items, {}, { columns: [{ name: 'limit' }, { name: 'restarts' }] });
  expect(filledColumns(list)).toEqual([{ name: 'restarts', place: 1 }]);
  expect([commonFacts(items), commonFacts(items.slice(1))]).toEqual([{ engine: 'docker' }, {}]);
});

it.each([
  [12.345, '%', '12.3%'],
  [0.004, '%', '0.004%'],
  [90, 's', '90 s'],
  [1_500, 's', '25 min'],
  [9_000, 's', '2.5 h'],
  [43_210, 'h', '43,210 h'],
])('%d %s reads %s', (value, unit, text) => {
  expect(itemValue({ value, unit }).replace('\u00a0', ' ')).toBe(text);
});
