/** The hosts and labels that can be silenced. They are collected only while somebody reads them. */

import { connection } from '../connection.svelte';
import { fleet } from '../fleet.svelte';
import { alerts } from './alerts.svelte';
import { CHECKS_HOST, isMachine, PIPELINE_HOST } from './kinds';
import { hostsByLabel, type HostsByLabel } from './silence-groups';

class Targets {
  readonly #infos = $derived(
    fleet.membership > 0
      ? [...fleet.store.all()].flatMap((index) => fleet.store.info(index) ?? [])
      : [],
  );

  readonly labels: HostsByLabel = $derived(hostsByLabel(this.#infos));

  /** Those of the fleet, those that only have an alert, the pipeline and the checks. */
  readonly hosts: readonly string[] = $derived([
    ...this.#infos.map(({ host }) => host),
    ...alerts.hosts.filter((host) => isMachine(host) && fleet.indexOf(host) === undefined),
    PIPELINE_HOST,
    ...(connection.hasChecks ? [CHECKS_HOST] : []),
  ]);
}

export const targets = new Targets();
