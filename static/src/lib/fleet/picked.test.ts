import { expect, it } from 'vitest';
import { parsePicked, togglePicked } from './picked';

it('an address picks each host once, and at most eight', () => {
  expect(parsePicked(undefined)).toEqual([]);
  expect(parsePicked('a,,b,a')).toEqual(['a', 'b']);
  expect(parsePicked('1,2,3,4,5,6,7,8,9')).toHaveLength(8);
});

it('a host is added while there is space, and can always be removed', () => {
  const full = parsePicked('1,2,3,4,5,6,7,8');
  expect(togglePicked(['a'], 'b')).toBe('a,b');
  expect(togglePicked(full, '9')).toBe(full.join());
  expect(togglePicked(full, '1')).toBe('2,3,4,5,6,7,8');
});
