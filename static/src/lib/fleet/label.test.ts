import { expect, it } from 'vitest';
import { readLabel } from './label';

it.each([
  [' role = db ', 'role=db'],
  ['role:db', 'role=db'],
  ['label:role=db', 'role=db'],
  ['label:gold', 'gold'],
  ['prod=', 'prod'],
  ['port=a:1', 'port=a:1'],
  ['web-1, web-2', 'web-1, web-2'],
])('%s is read as %s', (typed, label) => {
  expect(readLabel(typed)).toBe(label);
});
