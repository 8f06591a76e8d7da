/** Loads checks and uptime for a view, and keeps them up to date. */

import { alerts } from '../alerts/alerts.svelte';
import { CHECK, CHECKS_HOST } from '../alerts/kinds';
import { clock } from '../clock.svelte';
import { fleet } from '../fleet/fleet.svelte';
import type { Checks } from '../generated';
import { connection } from '../live/connection.svelte';
import { Loader } from '../loader.svelte';
import { apiUrl, request } from '../request';

/** Response times and uptime are polled, because the server does not announce their changes. */
const NUMBERS_EVERY_MS = 30_000;

/** The latest results are polled too. */
export const RESULTS_EVERY_MS = 10_000;

/** The maximum number of names that the server accepts in `only`. */
const NAMES_PER_REQUEST = 64;

/**
 * Builds the `version` option of a `Loader`, which reloads whenever that value changes. The value
 * changes with `version`, every `everyMs`, and after a reconnect.
 */
function whileLive(version: () => unknown, everyMs: number) {
  const round = () => Math.floor(clock.nowMs / everyMs);
  return () =>
    fleet.known && connection.isOpen ? JSON.stringify([version(), round()]) : undefined;
}

export class LiveLoader<Body> extends Loader<Body> {
  /**
   * Loads `path`, and reloads it when `version` changes, every `everyMs`, and after a reconnect.
   */
  constructor(path: () => string | undefined, version: () => unknown, everyMs = NUMBERS_EVERY_MS) {
    super(path, { version: whileLive(version, everyMs) });
  }
}

/**
 * Loads the details that `query` selects, but only for the named checks. The results or uptime bars
 * of 1,000 checks would be megabytes.
 */
export function detailsOf(
  names: () => readonly string[],
  query: () => string | undefined,
  everyMs = NUMBERS_EVERY_MS,
) {
  const paths = () => {
    const sorted = query() === undefined ? [] : names().toSorted();
    return sorted.flatMap((_, i) =>
      i % NAMES_PER_REQUEST
        ? []
        : `checks?${query() ?? ''}&only=${sorted.slice(i, i + NAMES_PER_REQUEST).join()}`,
    );
  };
  return new Loader(paths, {
    // If there are so many checks that they need several requests, only poll. Otherwise also reload
    // whenever a check's result changes.
    version: whileLive(() => (names().length > NAMES_PER_REQUEST ? 0 : checksVersion()), everyMs),
    read: async (all, signal) => {
      const parts = await Promise.all(all.map((path) => request(apiUrl(path), { signal }, fetch)));
      // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced whole, never changed
      return new Map(
        (parts as Checks[]).flatMap(({ checks }) => checks).map((one) => [one.name, one]),
      );
    },
  });
}

/**
 * A value that changes when a location's result changes. It also changes with the silences of
 * checks, because a silence can put a check into maintenance. Reactive.
 */
export function checksVersion(): string {
  const silences = alerts.silencesOf(CHECKS_HOST).map(({ id }) => id);
  return [connection.checks.revision, ...silences].join();
}

/** Whether the problem of a check is acknowledged or silenced. */
export const isQuiet = (name: string): boolean => alerts.isQuiet(CHECKS_HOST, `${CHECK}:${name}`);
