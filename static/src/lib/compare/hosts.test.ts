import { expect, it } from 'vitest';
import { HostStore } from '../fleet/store';
import { labelled, listed, suggestions } from './hosts';

const store = new HostStore();
store.setInfo(0, { host: 'db-1', labels: { role: 'db', note: 'a=b' } });
store.setInfo(1, { host: 'web-1', labels: { role: 'web' } });
for (let i = 2; i < 100; i += 1) store.setInfo(i, { host: `edge-${i}` });

it('a list has commas or blanks between its names, and each name once', () => {
  expect(listed(' a, b  c,,a')).toEqual(['a', 'b', 'c']);
});

it('a label is found by its value, or by its name alone', () => {
  expect(labelled('role=db', store)).toEqual(['db-1']);
  expect(labelled('note=a=b', store)).toEqual(['db-1']);
  expect(labelled('role', store)).toEqual(['db-1', 'web-1']);
  expect(labelled('constructor', store)).toEqual([]);
});

it('suggestions are few, and leave out the chosen hosts', () => {
  expect(suggestions('DB', [], store)).toEqual(['db-1', 'role=db']);
  expect(suggestions('db', ['db-1'], store)).toEqual(['role=db']);
  expect(suggestions('', [], store)).toHaveLength(20);
});
