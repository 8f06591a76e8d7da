/** An answer about checks or uptime that a view shows, and keeps up to date. */

import { alerts } from '../alerts/alerts.svelte';
import { CHECKS_HOST } from '../alerts/kinds';
import { clock } from '../clock.svelte';
import { fleet } from '../fleet/fleet.svelte';
import type { Checks } from '../generated';
import { connection } from '../live/connection.svelte';
import { Loader } from '../loader.svelte';
import { apiAddress, request } from '../request';

/** Response times and uptime change without an event. */
const NUMBERS_EVERY_MS = 30_000;

/** New results are not announced. */
export const RESULTS_EVERY_MS = 10_000;

/** The most names that the server takes in `only`. */
const NAMES_PER_REQUEST = 64;

/** Changes with `version`, every `everyMs`, and when the connection returns. */
function whileLive(version: () => unknown, everyMs: number) {
  const round = () => Math.floor(clock.nowMs / everyMs);
  return () =>
    fleet.known && connection.isOpen ? JSON.stringify([version(), round()]) : undefined;
}

export class LiveLoader<Body> extends Loader<Body> {
  /** Loads `path`, and again when `version` returns another value or the connection returns. */
  constructor(path: () => string | undefined, version: () => unknown, everyMs = NUMBERS_EVERY_MS) {
    super(path, { version: whileLive(version, everyMs) });
  }
}

/** The named checks with what `query` adds. The results or bars of 1,000 checks would be megabytes. */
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
    version: whileLive(() => (names().length > NAMES_PER_REQUEST ? 0 : checksVersion()), everyMs),
    read: async (all, signal) => {
      const parts = await Promise.all(
        all.map((path) => request(apiAddress(path), { signal }, fetch)),
      );
      // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced whole, never changed
      return new Map(
        (parts as Checks[]).flatMap(({ checks }) => checks).map((one) => [one.name, one]),
      );
    },
  });
}

/** Changes with each vote, and with the silences of checks, which may be maintenance. Reactive. */
export function checksVersion(): string {
  const silences = alerts.silencesOf(CHECKS_HOST).map(({ id }) => id);
  return [connection.checks.revision, ...silences].join();
}
