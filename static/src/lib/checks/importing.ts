/**
 * Imports checks and jobs: the server converts another tool's file to entries, and the entries that
 * the user chooses are saved.
 */

import type { CheckImport, Checks, Edit, ImportedEntry } from '../generated';
import { IMPORT } from '../messages/check-import';
import { failure } from '../messages/settings';
import { apiUrl, request, RequestError, send } from '../request';
import { validationError } from '../settings/form.svelte';
import { PARTS, type Part } from '../settings/part.svelte';
import { announce } from '../settings/saved';
import { tableAt } from '../settings/values';
import { editsOf, pageRows, type CheckNames, type PageRow } from '../status-page/importing';

/** The server's limits for an upload and for a name. */
const MAX_BYTES = 256 << 20;
const MAX_TEXT_BYTES = 2 << 20;
const MAX_NAME_LENGTH = 64;

const UPLOAD_TIMEOUT_MS = 30 * 60_000;

export interface ImportRow extends ImportedEntry {
  /** The name to save it under. It differs from `name` if the hub already uses that. */
  readonly freeName: string;
  isChosen: boolean;
  isSaved: boolean;
  /** Why the hub rejected the entry. */
  problem: string;
}

/** Prepares the upload. A database is sent as it is; text files are joined as YAML documents. */
export async function sourceOf(files: readonly File[]): Promise<File | string> {
  for (const file of files) {
    const isDatabase = (await file.slice(0, 15).text()) === 'SQLite format 3';
    if (file.size > (isDatabase ? MAX_BYTES : MAX_TEXT_BYTES))
      throw validationError([], IMPORT.tooLarge(file.name));
    if (isDatabase && files.length > 1) throw validationError([], IMPORT.oneDatabase);
    if (isDatabase) return file;
  }
  const decoder = new TextDecoder('utf-8', { fatal: true });
  const decoded = async (file: File) => {
    try {
      return decoder.decode(await file.arrayBuffer());
    } catch {
      throw validationError([], IMPORT.unreadable(file.name));
    }
  };
  return (await Promise.all(files.map(decoded))).join('\n---\n');
}

/** Substitutes environment variables as Gatus does. Variables without a value are left in place. */
export const withValues = (text: string, values: Readonly<Record<string, string>>): string =>
  text.replace(/\$\$|\$(\w+)|\$\{(\w+)(?::[^}\n$]*)?\}/g, (found, bare?: string, name = bare) => {
    const value = typeof name === 'string' && Object.hasOwn(values, name) ? values[name] : '';
    // Escape each `$` in the value as `$$`, so that the server does not read it as a variable.
    return value ? value.split('$').join('$$') : found;
  });

/** The name of an entry in the list of checks, where jobs have a prefix. */
const idOf = (kind: string, name: string) => (kind === 'job' ? `job:${name}` : name);

/**
 * Builds the preview's rows. An import never replaces an existing check or job: an entry whose name
 * is taken gets an unused name, and is not preselected.
 */
export function rowsOf(
  entries: readonly ImportedEntry[],
  existing: readonly string[],
): ImportRow[] {
  const existingNames = new Set(existing.map((name) => name.toLowerCase()));
  const taken = new Set([...existingNames, ...entries.map(({ kind, name }) => idOf(kind, name))]);
  const rows = entries.map((entry): ImportRow => {
    const isFree = !existingNames.has(idOf(entry.kind, entry.name));
    let freeName = entry.name;
    for (let count = 2; !isFree && taken.has(idOf(entry.kind, freeName)); count += 1)
      freeName = `${entry.name.slice(0, MAX_NAME_LENGTH - 1 - String(count).length)}-${count}`;
    taken.add(idOf(entry.kind, freeName));
    const isChosen = isFree && entry.table !== undefined;
    return { ...entry, freeName, isChosen, isSaved: false, problem: '' };
  });
  const needsNoReview = (row: ImportRow) => Number(row.isChosen && row.notes.length === 0);
  return rows.sort((a, b) => needsNoReview(a) - needsNoReview(b));
}

/** Has the server convert an upload, without saving anything. Throws `RequestError`. */
export async function preview(
  body: File | string,
): Promise<CheckImport & { rows: ImportRow[]; pageRows: PageRow[] }> {
  const options = { method: 'POST', body, headers: { 'content-type': 'application/octet-stream' } };
  const address = apiUrl('check-import');
  const converted = (await request(address, options, fetch, UPLOAD_TIMEOUT_MS)) as CheckImport;
  const [{ checks }] = await Promise.all([
    send<Checks>('GET', 'checks'),
    PARTS.checks.load(),
    PARTS.rules.load(),
    PARTS.status.load(),
  ]);
  // `page` is the dashboard's settings file, and `own` is the operator's.
  const stored = (['page', 'own'] as const).flatMap((file) => [
    ...Object.keys(tableAt(PARTS.checks.state?.[file], ['check'])),
    ...Object.keys(tableAt(PARTS.rules.state?.[file], ['job'])).map((name) => idOf('job', name)),
  ]);
  const existing = [...stored, ...checks.map(({ name }) => name)];
  return {
    ...converted,
    rows: rowsOf(converted.entries, existing),
    pageRows: pageRows(converted.pages),
  };
}

/** A row that is skipped because its name is in use stands for the hub's check of that name. */
export const checkNames = (rows: readonly ImportRow[]): CheckNames =>
  new Map(
    rows.flatMap(({ kind, name, freeName, isChosen, isSaved }) => {
      const isImported = isChosen || isSaved;
      return isImported || name !== freeName
        ? [[idOf(kind, name), idOf(kind, isImported ? freeName : name)]]
        : [];
    }),
  );

/**
 * Saves the chosen rows and pages. If the server rejects a row, the other rows are saved, but no
 * page, as the pages would differ from their preview. If it rejects a page, the others are saved.
 */
export async function save(rows: readonly ImportRow[], pages: readonly PageRow[]): Promise<void> {
  const tried = rows.filter((row) => row.isChosen);
  const undos: (() => Promise<unknown>)[] = [];
  const change = async (part: Part, edits: Edit[]) => {
    const { id, warnings } = await part.change(edits);
    // Pages are undone first, because removing a check changes them.
    undos.unshift(() => part.undo(id));
    announce(async () => {
      for (const undo of undos) await undo();
    }, warnings);
  };
  for (const kind of ['check', 'job']) {
    const part = kind === 'check' ? PARTS.checks : PARTS.rules;
    const waiting = () => rows.filter((row) => row.kind === kind && row.isChosen);
    for (let chosen = waiting(); chosen.length > 0; chosen = waiting()) {
      try {
        const edits = chosen.map((row) => ({ path: [kind, row.freeName], value: row.table }));
        await change(part, edits);
        for (const row of chosen) Object.assign(row, { isChosen: false, isSaved: true });
      } catch (error) {
        if (!(error instanceof RequestError)) throw error;
        const rejected = chosen.find((row) => row.freeName === error.field[1]);
        if (rejected === undefined) throw error;
        Object.assign(rejected, { isChosen: false, problem: failure(error) });
      }
    }
  }
  if (tried.some((row) => !row.isSaved)) throw validationError([], IMPORT.someRejected);
  const chosenPages = pages.filter((page) => page.isChosen);
  for (const page of chosenPages) {
    try {
      await change(PARTS.status, editsOf(page, checkNames(rows)));
      Object.assign(page, { isChosen: false, isSaved: true });
    } catch (error) {
      if (!(error instanceof RequestError) || error.status !== 400) throw error;
      Object.assign(page, { isChosen: false, problem: failure(error) });
    }
  }
  const rejected = chosenPages.filter((page) => !page.isSaved).map(({ name }) => name);
  if (rejected.length > 0) throw validationError([], IMPORT.pagesRejected(rejected));
}
