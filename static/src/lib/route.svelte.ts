/** The address of the page as reactive state, and ways to change it. */

import {
  formatHash,
  isFleetView,
  parseHash,
  type FleetView,
  type ParsedHash,
  type Query,
  type Target,
  type View,
} from './route';

export type { Query, Target, View } from './route';

/** The address of a view, for a link. */
export function link(target: Target, query: Query = {}): string {
  return formatHash(target, query);
}

type QueryChange = { readonly [K in keyof Query]?: string | undefined };

/** How long the address may be behind the page. */
const WRITE_AFTER_MS = 200;

export class Route {
  #address: ParsedHash = $state.raw({ view: 'table', host: undefined, query: {} });
  /** The last view of the fleet, to which the link on the page of a host leads back. */
  #fleet: { readonly view: FleetView; readonly query: Query } = $state.raw({
    view: 'table',
    query: {},
  });
  /** The hash that the browser's address does not have yet. */
  #pendingHash: string | undefined;
  #writing: ReturnType<typeof setTimeout> | undefined;

  get view(): View {
    return this.#address.view;
  }

  /** `undefined` in views of the fleet. */
  get host(): string | undefined {
    return this.#address.host;
  }

  /** `undefined` in other views than that of a check. */
  get check(): string | undefined {
    return this.#address.check;
  }

  /** The id of the alert whose view is open. */
  get alert(): string | undefined {
    return this.#address.alert;
  }

  /** `undefined` unless a page of the manual is open. */
  get page(): string | undefined {
    return this.#address.page;
  }

  get query(): Query {
    return this.#address.query;
  }

  /** The current view of the fleet, or the last one while a host is shown. */
  get fleetView(): FleetView {
    return this.#fleet.view;
  }

  /** Its address, with filter and order. */
  get fleetLink(): string {
    return link(this.#fleet.view, this.#fleet.query);
  }

  /** Its state. */
  get fleetQuery(): Query {
    return this.#fleet.query;
  }

  /** Follows the browser's address until the returned function is called. */
  start(): () => void {
    const read = () => {
      // The address has changed: the unwritten hash belongs to the one before.
      clearTimeout(this.#writing);
      this.#pendingHash = undefined;
      this.#show(location.hash);
    };
    read();
    // Before a link is followed, so that the way back leads to the current state.
    const write = () => {
      this.#write();
    };
    window.addEventListener('click', write);
    window.addEventListener('hashchange', read);
    window.addEventListener('popstate', read);
    return () => {
      window.removeEventListener('click', write);
      window.removeEventListener('hashchange', read);
      window.removeEventListener('popstate', read);
    };
  }

  /** Opens a view; the back button leads back. */
  go(target: Target, query: Query = {}): void {
    this.#write();
    history.pushState(null, '', formatHash(target, query));
    this.#show(location.hash);
  }

  /**
   * Changes parts of this view's state; `undefined` removes one. With `replace` the back button skips
   * the change, which is for changes with every key. Browsers limit how often an address may change,
   * so it follows a moment later.
   */
  change(changes: QueryChange, how: 'push' | 'replace' = 'push'): void {
    const hash = this.linkWith(changes);
    this.#show(hash);
    if (how === 'push') {
      this.#write();
      if (hash !== location.hash) history.pushState(null, '', hash);
      return;
    }
    clearTimeout(this.#writing);
    this.#pendingHash = hash;
    this.#writing = setTimeout(() => {
      this.#write();
    }, WRITE_AFTER_MS);
  }

  /** The address of this view with such changes. */
  linkWith(changes: QueryChange): string {
    const merged = Object.entries({ ...this.query, ...changes });
    const query = Object.fromEntries(merged.filter(([, value]) => value !== undefined));
    return formatHash(this.#target, query);
  }

  #show(hash: string): void {
    this.#address = parseHash(hash);
    const { view, query } = this.#address;
    if (isFleetView(view)) this.#fleet = { view, query };
  }

  /** Writes the unwritten hash at once, before something else changes the address. */
  #write(): void {
    clearTimeout(this.#writing);
    if (this.#pendingHash === undefined) return;
    history.replaceState(null, '', this.#pendingHash);
    this.#pendingHash = undefined;
  }

  get #target(): Target {
    if (this.view === 'host') return { host: this.host ?? '' };
    if (this.view === 'check') return { check: this.check ?? '' };
    if (this.view === 'alert') return { alert: this.alert ?? '' };
    return this.page === undefined ? this.view : { page: this.page };
  }
}

export const route = new Route();
