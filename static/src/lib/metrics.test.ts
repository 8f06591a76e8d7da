import { expect, it } from 'vitest';
import { FAMILIES } from './generated/families';
import { readMetric } from './metrics';

it('a name of each family leads back to it, also with colons in its item', () => {
  for (const family of FAMILIES) {
    const item = family.item && 'a:b';
    const name = [family.kind, item, family.column].filter(Boolean).join(':');
    expect(readMetric(name)).toEqual({ kind: family.kind, item, column: family.column, family });
  }
});

it('the name of a metric of a list has no family', () => {
  expect(readMetric('check:db:5432:time')).toEqual({
    kind: 'check',
    item: 'db:5432',
    column: 'time',
  });
});
