import { expect, it } from 'vitest';
import { formatAxisValue, legendFormat } from './units';

it.each([
  ['rate', 2_000, '2\u00a0kB/s'],
  ['rate', 1_050, '1.05\u00a0kB/s'],
  ['operations', 0.05, '0.05/s'],
  ['plain', 0.004, '0.004'],
  ['plain', 2e-9, '2e-9'],
] as const)('an axis of %s writes %d as %s', (unit, value, text) => {
  expect(formatAxisValue({ unit }, value)).toBe(text);
});

it('all lines of a legend have the same precision', () => {
  const at = (value: number) => ({ latest: value, minimum: value, average: value, maximum: value });
  const write = legendFormat({ unit: 'plain', symbol: '%' }, [at(0.627), null, at(0.0233)]);
  expect([0.627, null, 0.0233].map(write)).toEqual(['0.63%', '–', '0.02%']);
});
