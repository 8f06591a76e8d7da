/** Decides what the address `#/` shows: the host table, or the page of the only host. */

import { clock } from './clock.svelte';
import { fleet } from './fleet/fleet.svelte';
import { connection } from './live/connection.svelte';
import type { FleetView } from './route';
import { link, route } from './route.svelte';

/** Hosts that start together, or whose server has just started, arrive within this time. */
const SETTLE_MS = 3_000;

/** `waiting` for the first host, or for others that may follow it at once. */
export type Screen = 'waiting' | 'table' | { readonly host: string };

export interface ScreenFacts {
  readonly total: number;
  /** The host that came first. */
  readonly first: string | undefined;
  /** Whether hosts have been arriving for so long that others would be here by now. */
  readonly isSettled: boolean;
  /** Whether somebody used the pointer or a key on the page of the host. */
  readonly isInUse: boolean;
}

/** A table stays when hosts go, and a host stays under its reader when hosts come. */
export function nextScreen(
  before: Screen,
  { total, first, isSettled, isInUse }: ScreenFacts,
): Screen {
  if (first === undefined) return 'waiting';
  if (before === 'table') return before;
  if (before !== 'waiting' && (total === 1 ? before.host === first : isInUse)) return before;
  if (total > 1) return 'table';
  return isSettled ? { host: first } : 'waiting';
}

class FirstScreen {
  #before: Screen = 'waiting';
  /** When the page last knew that there was no host, by the server's clock. */
  #emptyMs = -Infinity;
  #isInUse = false;

  readonly #screen: Screen = $derived.by(() => {
    const { q, show } = route.query;
    const isHome = route.view === 'table' && show !== 'table';
    // A filter asks for the table, which then stays when the filter is cleared.
    this.#before = !isHome ? 'waiting' : q === undefined ? this.#next() : 'table';
    if (typeof this.#before === 'string') this.#isInUse = false;
    return isHome ? this.#before : 'table';
  });

  /** The host that is shown in place of the table. */
  get host(): string | undefined {
    return typeof this.#screen === 'string' ? undefined : this.#screen.host;
  }

  get isWaiting(): boolean {
    return this.#screen === 'waiting';
  }

  /** Keeps the host on the screen when others come. */
  readonly keepHost = (): void => {
    this.#isInUse = true;
  };

  /** The address of a view of the fleet, which for the table never leads to the host. */
  link(view: FleetView): string {
    const query = this.host === undefined ? route.fleetQuery : {};
    const isAmbiguous = view === 'table' && (fleet.total === 1 || this.host !== undefined);
    return link(view, isAmbiguous ? { ...query, show: 'table' } : query);
  }

  #next(): Screen {
    const { total, known, membership, store } = fleet;
    const { pipeline } = connection;
    const [index = -1] = membership > 0 ? store.all() : [];
    if (known && total === 0) this.#emptyMs = clock.serverNowMs;
    const sinceMs = Math.max(this.#emptyMs, pipeline?.state === 'flowing' ? pipeline.since_ms : 0);
    return nextScreen(this.#before, {
      total,
      first: store.info(index)?.host,
      isSettled: total === 1 && clock.serverNowMs - sinceMs > SETTLE_MS,
      isInUse: this.#isInUse,
    });
  }
}

export const firstScreen = new FirstScreen();
