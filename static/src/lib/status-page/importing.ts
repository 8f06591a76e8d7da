/** Prepares the status pages of an import for its preview, and publishes the chosen ones. */

import { MAIN_PAGE } from '../generated/constants';
import type { Edit, ImportedPage } from '../generated';
import { PARTS } from '../settings/part.svelte';
import { keysOf } from '../settings/values';
import { checksOf, entriesOf, type StatusEntry } from './entries';
import { newZone } from './options';
import { freeName, pagesOf, type Page } from './pages';

export interface PageRow extends ImportedPage {
  /** The name to save it under. It differs from `name` if the hub already uses that. */
  readonly freeName: string;
  /** Choosing a page is the consent to publish it, so none is preselected. */
  isChosen: boolean;
  isSaved: boolean;
  /** Why the server has rejected it; otherwise empty. */
  problem: string;
}

/** The name on the hub of each check of the import, if the hub will have the check. */
export type CheckNames = ReadonlyMap<string, string>;

export function pageRows(pages: readonly ImportedPage[]): PageRow[] {
  const isUsed = (page: Page) =>
    page.name !== MAIN_PAGE ||
    keysOf(page.operatorTable, page.dashboardTable).some((key) => key !== 'page');
  const used = pagesOf(PARTS.status)
    .filter(isUsed)
    .map(({ name }) => name);
  const taken = [...used, ...pages.map(({ name }) => name)];
  return pages.map((page) => ({
    ...page,
    freeName: used.includes(page.name) ? freeName(page.name, taken) : page.name,
    isChosen: false,
    isSaved: false,
    problem: '',
  }));
}

/** The entries that the page will have. One that would lack any of its checks is left out. */
export const entriesWith = ({ table }: PageRow, names: CheckNames): StatusEntry[] =>
  entriesOf(table).flatMap((entry) => {
    const checks = checksOf(entry).flatMap((check) => names.get(check) ?? []);
    if (checks.length < checksOf(entry).length) return [];
    return { ...entry, ...(entry.checks ? { checks } : { check: checks.join() }) };
  });

/** The edits that publish a page. */
export function editsOf(row: PageRow, names: CheckNames): Edit[] {
  const table = { time_zone: newZone(PARTS.rules), ...row.table, show: entriesWith(row, names) };
  if (row.freeName !== MAIN_PAGE) return [{ path: ['page', row.freeName], value: table }];
  return Object.entries(table).map(([key, value]) => ({ path: [key], value }));
}
