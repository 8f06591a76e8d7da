/** Keeps the arrangement of hosts on the map up to date, slowly enough for people to follow. */

import { untrack } from 'svelte';
import { dependsOnAlerts, dependsOnSamples, isEmpty, type Filter } from '../filter/filter';
import { matcher } from '../filter/match';
import type { Fleet } from '../fleet/fleet.svelte';
import { NameRanks } from '../fleet/names';
import { arrange, isSameArrangement, type Arrangement, type Grouping } from './grouping';

/** The user's grouping and filter. The object stays the same until one of them changes. */
export interface MapRequest {
  readonly grouping: Grouping;
  readonly filter: Filter;
}

/** The minimum time between two arrangements when hosts are added or removed. */
const MEMBERS_MS = 1_000;

/** The minimum time between two arrangements when only metrics change. */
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

  /** The arrangement. The object is replaced only when a host has moved. */
  current: Arrangement = $state.raw(EMPTY);

  constructor(fleet: ArrangedFleet) {
    this.#fleet = fleet;
  }

  /**
   * Call this on every tick and for every new request. A new request applies immediately. Changes
   * in the fleet are throttled, and wait while the order is frozen.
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
        (index) => store.status(index, serverNowMs),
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
    // Rearrange at once for a new request, and for a new snapshot of the fleet (a new
    // `generation`), which may have given the indices to other hosts.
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

/** Whether changing metrics can move, add or remove hosts. */
function dependsOnMetrics({ grouping, filter }: MapRequest): boolean {
  return grouping === 'level' || dependsOnSamples(filter);
}
