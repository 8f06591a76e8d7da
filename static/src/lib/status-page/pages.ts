/** Gives access to one of the status pages, which share a part of the settings. */

import type { Change, Edit, PageAddress } from '../generated';
import { MAIN_PAGE, PAGE_PATHS } from '../generated/constants';
import { PAGES } from '../messages/status-page';
import type { Part } from '../settings/part.svelte';
import { keysOf, randomHex, valueAt } from '../settings/values';
import { entriesOf, type StatusEntry } from './entries';

/** The path that a page with this name will get. */
export const pathOf = (name: string) =>
  name === MAIN_PAGE ? PAGE_PATHS[0] : PAGE_PATHS[1].replace('NAME', name);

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

  get address(): PageAddress | undefined {
    return this.part.state?.addresses?.[this.name];
  }

  get isPrivate(): boolean {
    return this.address?.is_private ?? false;
  }

  /** The address on the dashboard's server; `undefined` while nobody can open the page. */
  get url(): string | undefined {
    return this.address?.path ? new URL(this.address.path, document.baseURI).href : undefined;
  }

  /** The addresses on the page's own domains. */
  get domainUrls(): string[] {
    return this.domains.map((domain) => `https://${domain}/${this.address?.domain_path ?? ''}`);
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
  const stem = letters.slice(0, 60).match(/\w+/g)?.join('-') ?? `page-${randomHex().slice(0, 6)}`;
  let name = stem;
  for (let count = 2; taken.includes(name); count += 1) name = `${stem}-${count}`;
  return name;
}
