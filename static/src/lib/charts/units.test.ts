import { expect, it } from 'vitest';
import { formatAxisValue, formatValue } from './units';

it.each([
  ['rate', 2_000, '2\u00a0kB/s'],
  ['rate', 1_050, '1.05\u00a0kB/s'],
  ['rate', 0.25, '0.25\u00a0B/s'],
  ['operations', 0.05, '0.05/s'],
  ['plain', 0.004, '0.004'],
  ['plain', 2e-9, '2e-9'],
] as const)('an axis of %s writes %d as %s', (unit, value, text) => {
  expect(formatAxisValue(unit, value)).toBe(text);
});

it('the table of a chart keeps the digits of a small average', () => {
  expect(formatValue('percentage', 0.01234)).toBe('0.0123%');
});
