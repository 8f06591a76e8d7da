/** Loads the server's forecasts of when disks will be full. */

import { alerts } from '../alerts/alerts.svelte';
import { clock } from '../clock.svelte';
import type { Forecasts } from '../generated';
import { connection } from '../live/connection.svelte';
import { Loader } from '../loader.svelte';
import { fleet } from './fleet.svelte';

const HOUR_MS = 3_600_000;

/** In a large fleet, hosts come and go all the time, and each reload reads all disks. */
const MIN_RELOAD_MS = 10_000;

/**
 * Loads the forecasts for the host that `scope` names, or else for all hosts, and none while it
 * returns `undefined`. Creates effects: call it during setup.
 */
export function loadForecasts(scope: () => { host?: string } | undefined): Loader<Forecasts> {
  const path = () => {
    const wanted = scope();
    if (wanted === undefined || connection.history?.state === 'off') return undefined;
    return wanted.host ? `forecasts?host=${encodeURIComponent(wanted.host)}` : 'forecasts';
  };
  // Forecasts are made from whole hours, but a disk can fill up at any time.
  const version = () =>
    fleet.known
      ? `${Math.floor(clock.serverNowMs / HOUR_MS)} ${fleet.membership} ${alerts.total}`
      : undefined;
  return new Loader(path, { version, minReloadMs: MIN_RELOAD_MS });
}
