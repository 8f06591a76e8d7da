import { describe, expect, it } from 'vitest';
import { storeOf } from '../live/fixtures';
import { compareNames, NameRanks, sortByName } from './names';

describe('compareNames', () => {
  it('sorts numbers as numbers', () => {
    const names = ['web-10', 'web-2', 'Web-1', 'db'];
    const expected = ['db', 'Web-1', 'web-2', 'web-10'];
    expect(names.toSorted(compareNames)).toEqual(expected);
    expect(sortByName(names, (name) => name)).toEqual(expected);
  });

  it('puts any two different names in one order', () => {
    const alike = ['a-01', 'a-1', 'A-1', 'a', 'a-1.b', '1', '01', '-', ''];
    for (const a of alike) {
      for (const b of alike) {
        expect(Math.sign(compareNames(a, b)) + Math.sign(compareNames(b, a))).toBe(0);
        expect(compareNames(a, b) === 0).toBe(a === b);
      }
    }
  });
});

it('ranks follow hosts that come, go and replace each other', () => {
  const store = storeOf({ host: 'b' }, { host: 'c' });
  const ranks = new NameRanks();
  expect(Array.from(ranks.of(store).subarray(0, 2))).toEqual([0, 1]);
  store.setInfo(2, { host: 'a' });
  expect(Array.from(ranks.of(store).subarray(0, 3))).toEqual([1, 2, 0]);
  store.remove(0);
  store.setInfo(0, { host: 'z' });
  expect(Array.from(ranks.of(store).subarray(0, 3))).toEqual([2, 1, 0]);
});
