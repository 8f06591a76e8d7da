import { expect, it } from 'vitest';
import { resourcesOf } from '../charts/charts';
import type { StoredSeries } from '../generated';
import { hostListOf } from './fixtures';
import { chartsOfItem, itemOfResource } from './item-charts';

const LISTS = [
  hostListOf([
    { name: 'db', state: 'ok', values: [1] },
    { name: 'db:5432', values: [1] },
  ]),
  hostListOf(
    [{ name: 'a.service', state: 'failed' }],
    { derived: true },
    { kind: 'service', columns: [] },
  ),
];

const charts = (item: string, stored: StoredSeries[] = []) =>
  chartsOfItem(item, LISTS, stored).map((chart) => [
    chart.heading,
    chart.symbol,
    ...resourcesOf(chart),
  ]);

it('an item has a chart of its state and of each column', () => {
  expect(charts('container:db')).toEqual([
    ['Availability', '%', 'container:db:state'],
    ['Memory', 'B', 'container:db:memory'],
  ]);
  expect(charts('container:db:5432')).toEqual([['Memory', 'B', 'container:db:5432:memory']]);
});

it('an item that is gone has the charts that history has', () => {
  const stored = ['container:old:cpu', 'container:old:1:cpu'].map((resource) => ({
    resource,
    unit: '%',
  }));
  expect(charts('container:old', stored)).toEqual([['CPU', '%', 'container:old:cpu']]);
});

it('a failed service of a tracker without lists has a chart', () => {
  expect(charts('service:a.service')).toEqual([['1 while failed', '', 'failed:a.service']]);
});

it.each([
  ['container:db', 'container:db'],
  ['container:db:memory', 'container:db'],
  ['container:db:5432', 'container:db:5432'],
  ['container:gone:memory', 'container:gone'],
  ['failed:a.service', 'service:a.service'],
  ['disk_free:/var', undefined],
  ['event:backup', undefined],
  ['list:container', undefined],
])('an alert about %s leads to the item %s', (resource, item) => {
  expect(itemOfResource(resource, LISTS)).toBe(item);
});

it('a check has no chart of a number that it never had', () => {
  const columns = ['duration', 'tls', 'loss'].map((name) => ({ name }));
  const lists = [hostListOf([{ name: 'a', values: [1, null] }], {}, { kind: 'check', columns })];
  expect(
    chartsOfItem('check:a', lists, [{ resource: 'check:a:tls' }]).flatMap(resourcesOf),
  ).toEqual(['check:a:duration', 'check:a:tls']);
});
