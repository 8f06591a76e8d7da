/**
 * Decides what the URL `#/` shows: the host table, or the host's page if there is only one host.
 */

import { clock } from './clock.svelte';
import { fleet } from './fleet/fleet.svelte';
import { connection } from './live/connection.svelte';
import type { FleetView } from './route';
import { link, route } from './route.svelte';

/**
 * How long to wait for further hosts after the first one. Hosts that start together, or whose
 * server has just started, arrive within this time.
 */
const SETTLE_MS = 3_000;

/** `waiting` lasts until the first host has arrived and others have had time to follow. */
export type Screen = 'waiting' | 'table' | { readonly host: string };

export interface ScreenFacts {
  readonly total: number;
  /** The name of the host that arrived first. */
  readonly first: string | undefined;
  /** Whether enough time has passed for any further hosts to have arrived. */
  readonly isSettled: boolean;
  /** Whether the user has used the pointer or the keyboard on the host's page. */
  readonly isInUse: boolean;
}

/**
 * Chooses the screen without surprising the user: the table stays when the fleet shrinks to one
 * host, and a host's page that is in use stays when more hosts arrive.
 */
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
  /** The last time at which the fleet was known to be empty, by the server's clock. */
  #emptyMs = -Infinity;
  #isInUse = false;

  readonly #screen: Screen = $derived.by(() => {
    const { q, show } = route.query;
    const isHome = route.view === 'table' && show !== 'table';
    // A filter selects the table, which then stays when the filter is cleared.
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

  /** Keeps the host's page on the screen when more hosts arrive. */
  readonly keepHost = (): void => {
    this.#isInUse = true;
  };

  /**
   * The link to a fleet view. A link to the table opens the table even if there is only one host.
   */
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
