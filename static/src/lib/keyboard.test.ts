import { expect, it } from 'vitest';
import { step } from './keyboard';

const spot = { place: 5, count: 20, page: 8 };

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
])('%s leads to %s', (key, place) => {
  expect(step(key, spot)).toBe(place);
});

it('keys begin at the first row, stay inside the list, and do nothing in an empty one', () => {
  expect(step('ArrowUp', { ...spot, place: -1 })).toBe(0);
  expect(step('ArrowDown', { ...spot, place: 19 })).toBe(19);
  expect(step('ArrowDown', { ...spot, count: 0 })).toBeUndefined();
});
