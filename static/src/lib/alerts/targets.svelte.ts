/** Lists the hosts and labels that pickers suggest. The lists are computed only while in use. */

import { hostTitle } from '../fleet/display-names.svelte';
import { fleet } from '../fleet/fleet.svelte';
import { readHostName } from '../fleet/host-name';
import { connection } from '../live/connection.svelte';
import { hostName } from '../messages/alerts';
import { alerts } from './alerts.svelte';
import { CHECKS_HOST, isRealHost, PIPELINE_HOST } from './kinds';
import { hostsByLabel, type HostsByLabel } from './silence-groups';

class Targets {
  readonly #infos = $derived(
    fleet.membership > 0
      ? [...fleet.store.all()].flatMap((index) => fleet.store.info(index) ?? [])
      : [],
  );

  readonly labels: HostsByLabel = $derived(hostsByLabel(this.#infos));

  /** The hosts of the fleet, and the hosts that are known only from an alert. */
  readonly hosts: readonly string[] = $derived([
    ...this.#infos.map(({ host }) => host),
    ...alerts.hosts.filter((host) => isRealHost(host) && fleet.indexOf(host) === undefined),
  ]);

  /** The pseudo-hosts of the hub and of the checks. */
  get others(): string[] {
    return [PIPELINE_HOST, ...(connection.hasChecks ? [CHECKS_HOST] : [])];
  }

  /** The host with this name, or else the only one with this display name. */
  find(typed: string): string | undefined {
    const all = [...this.hosts, ...this.others];
    const name = readHostName(typed);
    if (name !== undefined && all.includes(name)) return name;
    const wanted = typed.trim().toLowerCase();
    const titled = all.filter(
      (host) => hostName(host) !== host && hostName(host).toLowerCase() === wanted,
    );
    return titled.length === 1 ? titled[0] : undefined;
  }

  /** The hosts whose name or display name contains `typed`. */
  matching(typed: string): string[] {
    const part = typed.trim().toLowerCase();
    return this.hosts.filter((host) => `${host}\n${hostTitle(host)}`.toLowerCase().includes(part));
  }
}

export const targets = new Targets();
