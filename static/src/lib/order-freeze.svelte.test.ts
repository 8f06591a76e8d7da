import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { FreezableList, frozenOrder, OrderFreeze } from './order-freeze.svelte';

let orderFreeze: OrderFreeze;
let list: EventTarget;

/** Dispatches an event on the list, with the extra properties in `more`. */
const happen = (type: string, more: object = {}) =>
  list.dispatchEvent(Object.assign(new Event(type), more));

beforeEach(() => {
  vi.useFakeTimers();
  orderFreeze = new OrderFreeze();
  list = Object.assign(new EventTarget(), {
    contains: (node: unknown) => node === 'inside',
    matches: () => true,
  });
});

afterEach(() => {
  vi.useRealTimers();
});

it('freezes while a pointer is inside, and until the click of a finger has arrived', () => {
  orderFreeze.byPointer(list as HTMLElement);
  expect(orderFreeze.isFrozen).toBe(false);
  happen('pointermove');
  vi.advanceTimersByTime(60_000);
  expect(orderFreeze.isFrozen).toBe(true);
  happen('pointerleave');
  vi.advanceTimersByTime(400);
  expect(orderFreeze.isFrozen).toBe(true);
  vi.advanceTimersByTime(200);
  expect(orderFreeze.isFrozen).toBe(false);
});

it('freezes while the keyboard focus is inside, wherever the pointer is', () => {
  orderFreeze.byPointer(list as HTMLElement);
  orderFreeze.byKeyboard(list as HTMLElement);
  happen('pointermove');
  happen('focusin');
  happen('pointerleave');
  happen('focusout', { relatedTarget: 'inside' });
  vi.advanceTimersByTime(60_000);
  expect(orderFreeze.isFrozen).toBe(true);
  happen('focusout', { relatedTarget: null });
  vi.advanceTimersByTime(600);
  expect(orderFreeze.isFrozen).toBe(false);
});

it('ignores the focus that a mouse click leaves behind, until a key is pressed', () => {
  Object.assign(list, { matches: () => false });
  orderFreeze.byKeyboard(list as HTMLElement);
  happen('focusin');
  expect(orderFreeze.isFrozen).toBe(false);
  happen('keydown');
  expect(orderFreeze.isFrozen).toBe(true);
});

it('releases a pointer that lies still for five minutes, until it moves', () => {
  orderFreeze.byPointer(list as HTMLElement);
  happen('pointermove');
  vi.advanceTimersByTime(300_000);
  expect(orderFreeze.isFrozen).toBe(false);
  happen('pointermove');
  expect(orderFreeze.isFrozen).toBe(true);
});

it('releases when the list goes away', () => {
  const detach = orderFreeze.byPointer(list as HTMLElement);
  happen('pointermove');
  detach();
  vi.advanceTimersByTime(600);
  expect(orderFreeze.isFrozen).toBe(false);
});

const frozen = (listed: string, sorted: string) =>
  frozenOrder(Array.from(listed), Array.from(sorted), (item) => item).join('');

describe('a frozen order', () => {
  it.each([
    ['keeps every place when the sorting changes', 'abc', 'cba', 'abc'],
    ['puts new items last, in the order of the sorting', 'abc', 'xcyab', 'abcxy'],
    ['keeps the place of an item that no longer belongs to the list', 'abc', 'ca', 'abc'],
    ['begins as sorted', '', 'cba', 'cba'],
  ])('%s', (_, listed, sorted, expected) => {
    expect(frozen(listed, sorted)).toBe(expected);
  });

  it('shows the newest state of an item', () => {
    const item = (id: string, load: number) => ({ id, load });
    const order = frozenOrder([item('a', 1), item('b', 1)], [item('b', 9)], ({ id }) => id);
    expect(order).toEqual([item('a', 1), item('b', 9)]);
  });
});

describe('a freezable list', () => {
  const next = (list: FreezableList<string>, sorted: string, request: string, isFrozen: boolean) =>
    list.next(Array.from(sorted), request, isFrozen).join('');

  it('follows the sorting until it is frozen, and again afterwards', () => {
    const list = new FreezableList<string>((item) => item);
    expect(next(list, 'abc', 'cpu', false)).toBe('abc');
    expect(next(list, 'cba', 'cpu', false)).toBe('cba');
    expect(next(list, 'abcd', 'cpu', true)).toBe('cbad');
    expect(next(list, 'dcba', 'cpu', true)).toBe('cbad');
    expect(next(list, 'dcba', 'cpu', false)).toBe('dcba');
  });

  it('follows another request at once, even while it is frozen', () => {
    const list = new FreezableList<string>((item) => item);
    next(list, 'abc', 'cpu', false);
    expect(next(list, 'cba', 'memory', true)).toBe('cba');
    expect(next(list, 'abc', 'memory', true)).toBe('cba');
  });
});

it('does not freeze a list that appears under a resting pointer', () => {
  happen('pointerenter');
  expect(orderFreeze.isFrozen).toBe(false);
});
