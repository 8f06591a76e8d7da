/** Arranges the hosts on the map, and follows the fleet at a pace that people can follow. */

import { untrack } from 'svelte';
import { dependsOnAlerts, dependsOnSamples, isEmpty, type Filter } from '../filter/filter';
import { matcher } from '../filter/match';
import type { Fleet } from '../fleet/fleet.svelte';
import { NameRanks } from '../fleet/names';
import { arrange, isSameArrangement, type Arrangement, type Grouping } from './grouping';

/** What the user asked for; the same object until that changes. */
export interface MapRequest {
  readonly grouping: Grouping;
  readonly filter: Filter;
}

/** Time until hosts that came or went show. */
const MEMBERS_MS = 1_000;

/** Time between two moves because of figures. */
const METRICS_MS = 2_000;

const EMPTY: Arrangement = { order: new Uint32Array(0), groups: [] };

export type ArrangedFleet = Pick<
  Fleet,
  'known' | 'generation' | 'membership' | 'version' | 'store'
>;

interface Arranged {
  readonly request: MapRequest;
  readonly generation: number;
  readonly membership: number;
  readonly version: number;
  readonly alerted: ReadonlySet<number> | undefined;
  readonly atMs: number;
}

export class Arranger {
  readonly #fleet: ArrangedFleet;
  readonly #names = new NameRanks();
  #last: Arranged | undefined;

  /** A new object only when a host has moved. */
  current: Arrangement = $state.raw(EMPTY);

  constructor(fleet: ArrangedFleet) {
    this.#fleet = fleet;
  }

  /**
   * Call this with every tick and every new request. A request is followed at once, the fleet at its
   * pace, but not while the order is held.
   */
  update(
    request: MapRequest,
    nowMs: number,
    serverNowMs: number,
    isFrozen: boolean,
    alerted?: ReadonlySet<number>,
  ): void {
    untrack(() => {
      if (!this.#isDue(request, nowMs, isFrozen, alerted)) return;
      const { generation, membership, version, store } = this.#fleet;
      this.#last = { request, generation, membership, version, alerted, atMs: nowMs };
      let hosts = this.#byName();
      if (!isEmpty(request.filter)) {
        hosts = hosts.filter(matcher(request.filter, store, serverNowMs, alerted));
      }
      const next = arrange(
        hosts,
        request.grouping,
        (index) => store.info(index),
        (index) => store.grade(index, serverNowMs),
      );
      if (!isSameArrangement(next, this.current)) this.current = next;
    });
  }

  /** All hosts in the order of their names. */
  #byName(): Uint32Array {
    const { store } = this.#fleet;
    const ranks = this.#names.of(store);
    const hosts = new Uint32Array(store.size);
    for (const index of store.all()) hosts[ranks[index] ?? 0] = index;
    return hosts;
  }

  #isDue(
    request: MapRequest,
    nowMs: number,
    isFrozen: boolean,
    alerted: Arranged['alerted'],
  ): boolean {
    const { known, generation, membership, version } = this.#fleet;
    if (!known) return false;
    const last = this.#last;
    // A new snapshot may give the indices to other hosts.
    if (last?.request !== request || last.generation !== generation) return true;
    if (isFrozen) return false;
    const elapsedMs = nowMs - last.atMs;
    return (
      (dependsOnAlerts(request.filter) && alerted !== last.alerted && elapsedMs >= MEMBERS_MS) ||
      (membership !== last.membership && elapsedMs >= MEMBERS_MS) ||
      (version !== last.version && elapsedMs >= METRICS_MS && dependsOnMetrics(request))
    );
  }
}

/** Whether changing figures can move, add or remove hosts. */
function dependsOnMetrics({ grouping, filter }: MapRequest): boolean {
  return grouping === 'level' || dependsOnSamples(filter);
}
