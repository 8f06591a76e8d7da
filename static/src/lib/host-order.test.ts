import { expect, it } from 'vitest';
import { HostOrder, type ListRequest } from './host-order';
import { figuresOf, storeOf } from './sample';
import type { HostStore } from './store';

const BY_CPU: ListRequest = { sortKey: 'cpu', direction: 'descending', filter: '' };

function listed(order: HostOrder, store: HostStore, isHeld: boolean, request = BY_CPU): string {
  const hosts = order.next(Uint32Array.from(store.all()), request, isHeld, store, 0);
  return Array.from(hosts, (index) => store.info(index)?.host ?? '-').join(' ');
}

const setCpu = (store: HostStore, index: number, cpu: number) => {
  store.setFigures(index, figuresOf({ cpu }), 0);
};

it('keeps rows in place while the order is held, whatever their CPU does', () => {
  const store = storeOf({ host: 'a', cpu: 30 }, { host: 'b', cpu: 20 }, { host: 'c', cpu: 10 });
  const order = new HostOrder();
  expect(listed(order, store, false)).toBe('a b c');
  setCpu(store, 2, 99);
  expect(listed(order, store, true)).toBe('a b c');
  expect(listed(order, store, true, { ...BY_CPU, direction: 'ascending' })).toBe('b a c');
  expect(listed(order, store, false)).toBe('c a b');
});

it('lists new hosts last and leaves the place of a removed one empty while held', () => {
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
