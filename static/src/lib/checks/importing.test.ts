// The tested module imports a component, which needs a DOM as soon as it is loaded.
// @vitest-environment happy-dom

import { expect, it } from 'vitest';
import { rowsOf, withValues } from './importing';

it('a value replaces its variable, and is not read as one itself', () => {
  const text = '$A ${A} ${A:-x} $$A $AB ${EMPTY} $constructor';
  expect(withValues(text, { A: '$&', EMPTY: '' })).toBe(
    '$$& $$& $$& $$A $AB ${EMPTY} $constructor',
  );
});

it('an entry whose name is taken gets a free one, comes first and is not chosen', () => {
  const entry = (name: string) => ({ kind: 'check' as const, name, title: name, notes: [] });
  const entries = ['shop-2', 'shop'].map((name) => ({ ...entry(name), table: {} }));
  const rows = rowsOf([...entries, entry('with-file')], ['Shop']);
  expect(rows.map(({ freeName, isChosen }) => [freeName, isChosen])).toEqual([
    ['shop-3', false],
    ['with-file', false],
    ['shop-2', true],
  ]);
});
