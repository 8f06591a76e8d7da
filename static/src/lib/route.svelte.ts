/** Exposes the URL's hash as reactive state, and navigates by changing it. */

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

/** The `href` of a link to a view. */
export function link(target: Target, query: Query = {}): string {
  return formatHash(target, query);
}

type QueryChange = { readonly [K in keyof Query]?: string | undefined };

/** How long a change made with `replace` waits before it is written to the browser's URL. */
const WRITE_AFTER_MS = 200;

export class Route {
  #address: ParsedHash = $state.raw({ view: 'table', host: undefined, query: {} });
  /**
   * The last fleet view (the table, the map or the alerts) that was open. The back link on a host's
   * page leads to it.
   */
  #fleet: { readonly view: FleetView; readonly query: Query } = $state.raw({
    view: 'table',
    query: {},
  });
  /** The hash that is waiting to be written to the browser's URL. */
  #pendingHash: string | undefined;
  #writing: ReturnType<typeof setTimeout> | undefined;

  get view(): View {
    return this.#address.view;
  }

  /** The name of the host whose page is open. */
  get host(): string | undefined {
    return this.#address.host;
  }

  /** The name of the check whose page is open. */
  get check(): string | undefined {
    return this.#address.check;
  }

  /** The id of the alert whose page is open. */
  get alert(): string | undefined {
    return this.#address.alert;
  }

  /** The page of the manual that is open. */
  get page(): string | undefined {
    return this.#address.page;
  }

  get query(): Query {
    return this.#address.query;
  }

  /** The current fleet view, or the last one while another view is open. */
  get fleetView(): FleetView {
    return this.#fleet.view;
  }

  /** The link to `fleetView`, with its filter and sort order. */
  get fleetLink(): string {
    return link(this.#fleet.view, this.#fleet.query);
  }

  /** The query of `fleetView`. */
  get fleetQuery(): Query {
    return this.#fleet.query;
  }

  /** Keeps the state in sync with the browser's URL until the returned function is called. */
  start(): () => void {
    const read = () => {
      // The URL has changed, so a pending hash belongs to the previous view.
      clearTimeout(this.#writing);
      this.#pendingHash = undefined;
      this.#show(location.hash);
    };
    read();
    // Write the pending hash before a link is followed, so that the back button restores this
    // state.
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

  /** Opens a view, and adds an entry to the browser's history. */
  go(target: Target, query: Query = {}): void {
    this.#write();
    history.pushState(null, '', formatHash(target, query));
    this.#show(location.hash);
  }

  /**
   * Changes parameters of this view's query; `undefined` removes a parameter. Use `replace` for
   * frequent changes, such as one for each keystroke: it adds no history entry, and writes the URL
   * a moment later, because browsers limit how often it may change.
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

  /** The link to this view with `changes` applied to its query. */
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

  /** Writes the pending hash to the URL now. Call it before anything else changes the URL. */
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
