/**
 * Reads and edits the status page's entries and notes in the dashboard's and the operator's file.
 */

import type { Edit } from '../generated';
import { isTable, rebased, valueAt } from '../settings/values';

export interface StatusEntry {
  readonly check?: string;
  /** Several checks, of which `needed` must be up; by default all. */
  readonly checks?: string | readonly string[];
  readonly needed?: number;
  readonly host?: string;
  /** The public name, which visitors see. */
  readonly name: string;
  readonly group?: string;
}

export interface Note {
  readonly at: string;
  readonly text: string;
  readonly about?: string | readonly string[];
  readonly until?: string;
  /** The id of the incident that it belongs to. */
  readonly incident?: string;
}

export interface Withdrawal {
  /** The incident's id. */
  readonly incident: string;
}

/** An entry in the form. */
export interface EntryRow {
  readonly kind: 'check' | 'checks' | 'host';
  /** The keys that say what the entry shows. */
  readonly source: Omit<StatusEntry, 'name' | 'group'>;
  readonly subject: string;
  /** The name under which the entry is currently published. */
  readonly published?: string;
  isShown: boolean;
  name: string;
  group: string;
}

/**
 * The tables in the list `key` whose `needed` key is a string. Other elements are skipped, because
 * a hand-edited file may contain anything.
 */
function listAt(file: unknown, key: string, needed: string): unknown[] {
  const list = valueAt(file, [key]);
  const isGood = (one: unknown) => isTable(one) && typeof one[needed] === 'string';
  return Array.isArray(list) ? list.filter(isGood) : [];
}

export const entriesOf = (file: unknown) => listAt(file, 'show', 'name') as StatusEntry[];

export const notesOf = (file: unknown) => listAt(file, 'note', 'text') as Note[];

export const withdrawalsOf = (file: unknown) =>
  listAt(file, 'withdrawn', 'incident') as Withdrawal[];

export const aboutOf = ({ about }: Note): string[] => (about === undefined ? [] : [about].flat());

export const newRow = (
  kind: EntryRow['kind'],
  subject: string,
  name = subject,
  group = '',
): EntryRow => ({
  kind,
  source: { [kind]: subject },
  subject,
  isShown: false,
  name,
  group,
});

export const checksOf = ({ check, checks }: EntryRow['source']): string[] =>
  [check ?? checks ?? []].flat();

export function rowOf({ name, group, ...source }: StatusEntry): EntryRow {
  const kind = source.checks ? 'checks' : source.check ? 'check' : 'host';
  const row = newRow(kind, source.host ?? checksOf(source).join(', '), name, group);
  return { ...row, source, published: name, isShown: true };
}

/** The entries as the page lists them: those without a group, and then each group. */
export function grouped(entries: readonly StatusEntry[]): StatusEntry[][] {
  const names = [...new Set([undefined, ...entries.map(({ group }) => group)])];
  return names.map((name) => entries.filter(({ group }) => group === name));
}

export const keyOf = ({ kind, subject }: EntryRow): string => `${kind} ${subject}`;

/** Applies the user's changes from the rows `opened` to `edited` on top of the `newest` rows. */
export function rebasedRows(
  opened: readonly EntryRow[],
  edited: readonly EntryRow[],
  newest: readonly EntryRow[],
): EntryRow[] {
  // A check or host may be published under several names.
  const find = (rows: readonly EntryRow[], row: EntryRow) => {
    const same = rows.filter((one) => keyOf(one) === keyOf(row));
    return same.find(({ published }) => published === row.published) ?? same[0];
  };
  const stored = newest.map((row) => {
    const old = find(opened, row);
    const typed = old && edited[opened.indexOf(old)];
    return typed ? (rebased(old, typed, row) as EntryRow) : row;
  });
  return [...stored, ...edited.slice(opened.length).filter((row) => !find(newest, row))];
}

/** Normalises a name. Names with the same letters and digits refer to the same entry. */
const slug = (name: string) =>
  name
    .toLowerCase()
    .match(/[\p{L}\p{N}]+/gu)
    ?.join('-');

/** Sets a list, or removes an empty one. */
const listEdit = (key: string, list: readonly unknown[]): Edit => ({
  path: [key],
  value: list.length > 0 ? list : null,
});

/**
 * Updates `notes` for renamed and removed entries. A note is dropped when all its entries are gone.
 */
export function updatedNotes(notes: readonly Note[], rows: readonly EntryRow[]): Note[] {
  const renamed = (name: string) => {
    const row = rows.find(({ published }) => published && slug(published) === slug(name));
    if (row === undefined) return [name];
    return row.isShown ? [row.name.trim()] : [];
  };
  return notes.flatMap((note) => {
    const about = aboutOf(note).flatMap(renamed);
    if (aboutOf(note).length === 0) return [note];
    return about.length > 0 ? [{ ...note, about }] : [];
  });
}

/** The edits that make `dashboardFile` show `rows`. An unchanged list gets no edit. */
export function editsFor(dashboardFile: unknown, rows: readonly EntryRow[]): Edit[] {
  const entry = ({ source, name, group }: EntryRow) => ({
    ...source,
    name: name.trim(),
    ...(group.trim() !== '' && { group: group.trim() }),
  });
  const shown = (list: readonly EntryRow[]) => list.filter(({ isShown }) => isShown).map(entry);
  const [notes, stored] = [notesOf(dashboardFile), entriesOf(dashboardFile).map(rowOf)];
  const lists = [
    ['show', shown(stored), shown(rows)],
    ['note', updatedNotes(notes, stored), updatedNotes(notes, rows)],
  ] as const;
  return lists
    .filter(([, before, after]) => JSON.stringify(before) !== JSON.stringify(after))
    .map(([key, , after]) => listEdit(key, after));
}
