import { expect, it } from 'vitest';
import type { AlertEntry } from '../generated';
import { itemValue, problemsOf } from '../messages/lists';
import { hostListOf } from './fixtures';
import {
  commonFacts,
  filledColumns,
  found,
  mainColumns,
  nextSort,
  ordered,
  readSort,
  rowsOf,
  unalerted,
  worstOf,
  type ItemRow,
} from './rows';

const HOST_LIST = hostListOf([
  { name: 'web-10', state: 'ok', values: [5] },
  { name: 'web-2', state: 'ok', values: [9], facts: { image: 'Nginx:1' } },
  { name: 'new', state: 'unknown', values: [null] },
  { name: 'db', state: 'warning', values: [7] },
  { name: 'mail', state: 'failed', text: 'exited with 137' },
]);
const ITEMS = rowsOf('nas', HOST_LIST, true);
const names = (rows: readonly ItemRow[]) => rows.map(({ name }) => name).join(' ');

it('the worst items come first, and equal ones by name', () => {
  expect(names(ordered(ITEMS, nextSort(undefined, 'state')))).toBe('mail db new web-2 web-10');
});

it('items without a value come last in either direction', () => {
  const highest = nextSort(undefined, 'column:memory');
  expect(names(ordered(ITEMS, highest))).toBe('web-2 db web-10 mail new');
  expect(names(ordered(ITEMS, nextSort(highest, highest.by)))).toBe('web-10 db web-2 mail new');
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
  expect(rowsOf('nas', HOST_LIST, false).map(({ state }) => state)).toEqual([
    'warning',
    'failed',
    'unknown',
    'unknown',
    'unknown',
  ]);
});

it('an unknown or shortened list needs attention, also without items', () => {
  expect(worstOf([hostListOf([{ name: 'db', state: 'ok' }, { name: 'fan' }])])).toBeUndefined();
  expect(worstOf([hostListOf([], { unknown: 'stale' })])).toBe('unknown');
  expect(worstOf([hostListOf([], { unknown_omitted: 3 }, { omitted: 3 })])).toBe('unknown');
  expect(worstOf([hostListOf([], { unknown: 'error' }), HOST_LIST])).toBe('failed');
});

it('a list that omits only stopped containers needs no attention', () => {
  const items = [{ name: 'db', state: 'ok' as const }, { name: 'finished' }];
  const columns = [{ name: 'cpu', part_of: 'cpu' }];
  const containers = hostListOf(items, {}, { omitted: 3, columns });
  expect([worstOf([containers]), problemsOf(containers)]).toEqual([undefined, '']);
});

it('the problems of a list name its items', () => {
  expect(problemsOf(HOST_LIST)).toBe('Failed: mail. Warning: db. Unknown: new.');
  expect(problemsOf(hostListOf([], { unknown: 'stale' }))).toBe('The data is out of date.');
  expect(problemsOf(hostListOf([], { unknown_omitted: 3 }, { omitted: 3 }))).toContain(
    '3 more is unknown',
  );
});

it('a column without any value is left out, and a fact that all items share stands once', () => {
  const items = [
    { name: 'a', values: [null, 0], facts: { engine: 'docker', image: 'x' } },
    { name: 'b', facts: { engine: 'docker', image: 'y' } },
  ];
  const hostList = hostListOf(items, {}, { columns: [{ name: 'limit' }, { name: 'restarts' }] });
  const rows = rowsOf('nas', hostList, true);
  expect(filledColumns(hostList.list.columns ?? [], rows)).toEqual([{ name: 'restarts' }]);
  expect([commonFacts(rows), commonFacts(rows.slice(1))]).toEqual([{ engine: 'docker' }, {}]);
});

it('a table with many columns starts with those that share the host', () => {
  const others = ['a', 'b', 'c', 'd', 'e', 'f'].map((name) => ({ name }));
  const cpu = { name: 'cpu', part_of: 'cpu' };
  expect(mainColumns([cpu, ...others])).toEqual([cpu]);
  expect(mainColumns(others)).toEqual(others);
});

it('an invalid order in the address is ignored', () => {
  expect(readSort({ sort: 'column:memory' })).toEqual({
    by: 'column:memory',
    direction: 'descending',
  });
  expect(readSort({ sort: 'cpu', order: 'asc' })).toBeUndefined();
});

it('a problem that an alert names is not listed again', () => {
  const alert = (resource: string, kind = 'failed') => ({ kind, resource }) as AlertEntry;
  const broken = hostListOf([], { unknown: 'error' }, { kind: 'smart' });
  const left = (...alerts: AlertEntry[]) => unalerted([broken, HOST_LIST], alerts).map(problemsOf);
  expect(left(alert('container:db:memory', 'level'))).toEqual([
    'Failed: mail. Warning: db. Unknown: new.',
    'The data cannot be read.',
  ]);
  expect(left(alert('container:mail'), alert('list:smart'))).toEqual([
    'Warning: db. Unknown: new.',
  ]);
});

it.each([
  [12.345, '%', '12.3%'],
  [0.004, '%', '<0.1%'],
  [90, 's', '90 s'],
  [1_500, 's', '25 min'],
  [9_000, 's', '2.5 h'],
  [43_210, 'h', '43,210 h'],
])('%d %s reads %s', (value, unit, text) => {
  expect(itemValue({ value, unit }).replace('\u00a0', ' ')).toBe(text);
});
