import { expect, it } from 'vitest';
import { wordsTest } from './search-words';

it.each([
  ['', true],
  ['SHOP fra', true],
  ['shop -ams', true],
  ['shop -', true],
  ['shop -FRA', false],
  ['!shop', false],
  ['blog', false],
])('the search "%s" returns %s', (search, expected) => {
  expect(wordsTest(search)(['Shop', undefined, 'fra-1'])).toBe(expected);
});
