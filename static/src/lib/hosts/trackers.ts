/** Groups hosts by whether their tracker is up to date. The server has compared the versions. */

import type { Fleet } from '../fleet/fleet.svelte';
import type { Tracker } from '../generated';

type Hosts = Pick<Fleet, 'membership' | 'store' | 'indexOf'>;

export type TrackerHosts = Record<Tracker['state'] | 'unknown', string[]>;

/** The names of all hosts, by the state of their tracker. Reactive. */
export function trackerHosts({ membership, store }: Hosts): TrackerHosts {
  const hosts: TrackerHosts = { outdated: [], current: [], unknown: [], absent: [] };
  for (const index of membership > 0 ? store.all() : []) {
    const info = store.info(index);
    if (info) hosts[info.tracker?.state ?? 'unknown'].push(info.host);
  }
  return hosts;
}

/** A host's tracker; `undefined` while its version is unknown. Reactive. */
export const trackerOf = (fleet: Hosts, host: string): Tracker | undefined =>
  fleet.store.info(fleet.indexOf(host) ?? -1)?.tracker;
