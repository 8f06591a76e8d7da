import { expect, it } from 'vitest';
import { step } from './keyboard';

const spot = { position: 5, count: 20, page: 8 };

it.each([
  ['ArrowDown', 6],
  ['ArrowUp', 4],
  ['PageDown', 13],
  ['PageUp', 0],
  ['Home', 0],
  ['End', 19],
  ['ArrowRight', undefined],
  ['x', undefined],
  ['constructor', undefined],
])('%s leads to %s', (key, position) => {
  expect(step(key, spot)).toBe(position);
});

it('keys begin at the first row, stay inside the list, and do nothing in an empty one', () => {
  expect(step('ArrowUp', { ...spot, position: -1 })).toBe(0);
  expect(step('ArrowDown', { ...spot, position: 19 })).toBe(19);
  expect(step('ArrowDown', { ...spot, count: 0 })).toBeUndefined();
});
