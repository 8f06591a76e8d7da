import { expect, it, vi } from 'vitest';
import { NameRanks } from '../fleet/names';
import type { HostStore } from '../fleet/store';
import { fieldsOf, storeOf } from '../live/fixtures';
import type { Direction, SortKey } from './columns';
import { HostOrder, sorted, type ListRequest } from './sort';

const store = storeOf(
  {
    ...{ host: 'web-10', level: 0, load: 2, receivedMs: 3 },
    info: { booted_ms: 5, labels: { role: 'web' } },
  },
  {
    ...{ host: 'web-2', level: 2, load: 1, receivedMs: 1 },
    info: { booted_ms: 9, labels: { role: 'cache' } },
  },
  { host: 'db', level: 0, receivedMs: 2 },
);

function order(key: SortKey, direction: Direction): string {
  const all = Uint32Array.from(store.all());
  return Array.from(
    sorted(all, key, direction, store, new NameRanks().of(store), 0),
    (index) => store.info(index)?.host,
  ).join(' ');
}

it('hosts with the same usage or status are sorted by name', () => {
  expect(order('usage', 'descending')).toBe('web-2 db web-10');
  expect(order('usage', 'ascending')).toBe('db web-10 web-2');
  expect(order('level', 'descending')).toBe('db web-2 web-10');
});

it('names are sorted with numbers as numbers', () => {
  expect(order('name', 'ascending')).toBe('db web-2 web-10');
  expect(order('name', 'descending')).toBe('web-10 web-2 db');
});

it('hosts without the metric come last in either direction', () => {
  expect(order('load', 'ascending')).toBe('web-2 web-10 db');
  expect(order('load', 'descending')).toBe('web-10 web-2 db');
  expect(order('uptime', 'ascending')).toBe('web-2 web-10 db');
});

it('hosts with the same labels are together, and hosts without labels last', () => {
  expect(order('labels', 'ascending')).toBe('web-2 web-10 db');
  expect(order('labels', 'descending')).toBe('web-10 web-2 db');
});

it.each(['labels', 'uptime'] as const)('each host is read once to sort by %s', (key) => {
  const hosts = 200;
  const large = storeOf(
    ...Array.from({ length: hosts }, (_, i) => ({
      host: `web-${i}`,
      info: { booted_ms: (i * 7) % hosts, labels: { role: `r${(i * 7) % hosts}` } },
    })),
  );
  const all = Uint32Array.from(large.all());
  const ranks = new NameRanks().of(large);
  const info = vi.spyOn(large, 'info');
  sorted(all, key, 'ascending', large, ranks, 0);
  expect(info).toHaveBeenCalledTimes(hosts);
});

it('the host that has sent nothing for longest has the largest age', () => {
  expect(order('age', 'descending')).toBe('web-2 db web-10');
});

it('an offline host is first, and an unknown one stands before the healthy', () => {
  const fleet = storeOf(
    { host: 'a-busy', level: 2 },
    { host: 'b-warning' },
    { host: 'c-late', receivedMs: -9_000 },
    { host: 'd-unrated', level: NaN },
    { host: 'e-critical' },
    { host: 'f-dead' },
  );
  fleet.statuses = new Map([
    ['b-warning', 'warning'],
    ['e-critical', 'critical'],
    ['f-dead', 'offline'],
  ]);
  const all = Uint32Array.from(fleet.all());
  const indices = sorted(all, 'level', 'descending', fleet, new NameRanks().of(fleet), 0);
  expect([...indices]).toEqual([5, 4, 2, 3, 1, 0]);
});

const BY_CPU: ListRequest = { sortKey: 'cpu', direction: 'descending', filter: '' };

function listed(order: HostOrder, store: HostStore, isFrozen: boolean, request = BY_CPU): string {
  const hosts = order.next(Uint32Array.from(store.all()), request, isFrozen, store, 0);
  return Array.from(hosts, (index) => store.info(index)?.host ?? '-').join(' ');
}

const setCpu = (store: HostStore, index: number, cpu: number) => {
  store.setFields(index, fieldsOf({ cpu }), 0);
};

it('keeps rows in place while the order is frozen, whatever their CPU does', () => {
  const store = storeOf({ host: 'a', cpu: 30 }, { host: 'b', cpu: 20 }, { host: 'c', cpu: 10 });
  const order = new HostOrder();
  expect(listed(order, store, false)).toBe('a b c');
  setCpu(store, 2, 99);
  expect(listed(order, store, true)).toBe('a b c');
  expect(listed(order, store, true, { ...BY_CPU, direction: 'ascending' })).toBe('b a c');
  expect(listed(order, store, false)).toBe('c a b');
});

it('lists new hosts last and leaves the row of a removed one empty while frozen', () => {
  const store = storeOf({ host: 'a', cpu: 30 }, { host: 'b', cpu: 20 }, { host: 'c', cpu: 10 });
  const order = new HostOrder();
  listed(order, store, false);
  store.remove(1);
  store.setInfo(1, { host: 'new' });
  setCpu(store, 1, 99);
  expect(listed(order, store, true)).toBe('a - c new');
  expect(listed(order, store, false)).toBe('new a c');
});

it('follows hosts whose indices a new snapshot changed', () => {
  const order = new HostOrder();
  listed(order, storeOf({ host: 'a', cpu: 30 }, { host: 'b', cpu: 20 }), false);
  expect(listed(order, storeOf({ host: 'b', cpu: 90 }, { host: 'a', cpu: 10 }), true)).toBe('a b');
});

it('lists the host whose name was typed first, and the others in their order', () => {
  const store = storeOf({ host: 'a', cpu: 30 }, { host: 'b', cpu: 20 }, { host: 'c', cpu: 10 });
  expect(listed(new HostOrder(), store, false, { ...BY_CPU, first: 2 })).toBe('c a b');
  expect(listed(new HostOrder(), store, false, { ...BY_CPU, first: 7 })).toBe('a b c');
});
