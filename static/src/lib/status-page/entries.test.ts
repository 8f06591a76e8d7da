import { describe, expect, it } from 'vitest';
import { editsFor, entriesOf, newRow, rowOf, type EntryRow } from './entries';
import { newNote } from './incidents';

const AT = '2026-01-31T18:05:00Z';
const PAGE = {
  show: [
    { check: 'shop', name: 'Shop' },
    { host: 'db-1', name: 'Data', group: 'Inner' },
  ],
  note: [
    { at: AT, text: 'all' },
    { at: AT, text: 'one', about: 'data' },
    { at: AT, text: 'both', about: ['Shop', 'Data', 'Of the file'] },
  ],
};

const rows = (change: (row: EntryRow) => Partial<EntryRow> = () => ({})) =>
  entriesOf(PAGE)
    .map(rowOf)
    .map((row) => ({ ...row, ...change(row) }));

describe('the entries of the status page', () => {
  it('change nothing until something is ticked', () => {
    expect(editsFor(PAGE, [...rows(), newRow('host', 'secret-1')])).toEqual([]);
    expect(editsFor({}, [{ ...newRow('host', 'web'), isShown: true }])).toEqual([
      { path: ['show'], value: [{ host: 'web', name: 'web' }] },
    ]);
  });

  it('take their notes along when they are renamed or removed', () => {
    const changed = rows(({ kind }) => (kind === 'host' ? { isShown: false } : { name: 'Store' }));
    expect(editsFor(PAGE, changed)).toEqual([
      { path: ['show'], value: [{ check: 'shop', name: 'Store' }] },
      {
        path: ['note'],
        value: [PAGE.note[0], { at: AT, text: 'both', about: ['Store', 'Of the file'] }],
      },
    ]);
  });
});

describe('a new note', () => {
  it('has a time within its incident', () => {
    const atMs = Date.parse(AT);
    const incident = { id: 'a', from_ms: atMs, about: ['Shop'] };
    const ended = { ...incident, from_ms: 0, until_ms: atMs + 500 };
    expect(newNote('a', incident, atMs - 900)).toEqual({
      at: AT,
      text: 'a',
      about: ['Shop'],
      incident: 'a',
    });
    expect(newNote('a', ended, atMs + 9_000_000).at).toBe(AT);
    expect(newNote('a', undefined, atMs)).toEqual({ at: AT, text: 'a' });
  });
});
