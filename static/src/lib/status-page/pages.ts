/** Gives access to one of the status pages, which share a part of the settings. */

import type { Change, Edit } from '../generated';
import { PAGES } from '../messages/status-page';
import type { Part } from '../settings/part.svelte';
import { keysOf, valueAt } from '../settings/values';
import { entriesOf, type StatusEntry } from './entries';

/** The name of the main page, whose keys are at the top level of the settings. */
export const MAIN_PAGE = 'default';

/** The path of the page with this name or secret. */
export const pathOf = (key: string) => (key === MAIN_PAGE ? 'status/' : `status/p/${key}/`);

export class Page {
  readonly part: Part;
  readonly name: string;

  constructor(part: Part, name: string) {
    this.part = part;
    this.name = name;
  }

  /** The path of one of the page's keys in the settings. */
  path(...keys: string[]): string[] {
    return this.name === MAIN_PAGE ? keys : ['page', this.name, ...keys];
  }

  get operatorTable(): unknown {
    return valueAt(this.part.state?.own, this.path());
  }

  get dashboardTable(): unknown {
    return valueAt(this.part.state?.page, this.path());
  }

  text(key: string): string | undefined {
    const value = this.part.value(this.path(key));
    return typeof value === 'string' ? value : undefined;
  }

  get title(): string {
    return this.text('title') ?? (this.name === MAIN_PAGE ? PAGES.main : this.name);
  }

  get entries(): StatusEntry[] {
    return [this.operatorTable, this.dashboardTable].flatMap(entriesOf);
  }

  get domains(): string[] {
    return [this.part.value(this.path('domains')) ?? []].flat().map(String);
  }

  get isPrivate(): boolean {
    return this.part.value(this.path('private')) === true || this.text('secret') !== undefined;
  }

  /** The address on the dashboard's server; `undefined` while nobody can open the page. */
  get url(): string | undefined {
    const key = this.isPrivate ? this.text('secret') : this.name;
    if (key === undefined || this.entries.length === 0) return undefined;
    return new URL(pathOf(key), document.baseURI).href;
  }

  /** The addresses on the page's own domains. */
  get domainUrls(): string[] {
    const path = this.isPrivate ? `p/${this.text('secret') ?? ''}/` : '';
    return this.domains.map((domain) => `https://${domain}/${path}`);
  }

  /** Saves `edits`, whose paths begin at the page. */
  change(edits: readonly Edit[]): Promise<Change> {
    return this.part.change(edits.map((edit) => ({ ...edit, path: this.path(...edit.path) })));
  }
}

/** All pages, beginning with the main page. */
export function pagesOf(part: Part): Page[] {
  const names = keysOf(valueAt(part.state?.own, ['page']), valueAt(part.state?.page, ['page']));
  return [MAIN_PAGE, ...names.toSorted()].map((name) => new Page(part, name));
}

/** Makes a name for a page's URL from `title`. */
export function freeName(title: string, taken: readonly string[]): string {
  const letters = title
    .toLowerCase()
    .replaceAll('ß', 'ss')
    .normalize('NFKD')
    .replace(/\p{M}/gu, '');
  const stem = letters.slice(0, 60).match(/\w+/g)?.join('-') ?? `page-${newSecret().slice(0, 6)}`;
  let name = stem;
  for (let count = 2; taken.includes(name); count += 1) name = `${stem}-${count}`;
  return name;
}

export const newSecret = (): string =>
  Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) =>
    byte.toString(16).padStart(2, '0'),
  ).join('');
