/**
 * Makes the host store reactive. Lists, counts and titles are updated from it at a pace that people
 * can read.
 *
 * After connecting, the server sends a "snapshot" of all hosts, and then only changes. Each
 * snapshot assigns every host an index into the store. The web worker delivers both in batches.
 */

import { untrack } from 'svelte';
import type { DiskForecast, HostStatus, Info } from '../generated';
import { POINT_NUMBERS, type Batch } from '../live/mirror';
import { FIELD_COUNT } from '../live/rows';
import { withLists, type Detail } from './detail';
import { CpuSeries } from './series';
import { noCounts, STATUSES, type Counts } from './status';
import { HostStore, type Store } from './store';

/**
 * The minimum time between two increments of `version`. Each increment can reorder the rows of a
 * list, and rows that moved more often could not be read.
 */
const SETTLE_MS = 500;

export class Fleet {
  readonly #store = new HostStore();
  /** The snapshot that is being received. It replaces the store once all its hosts have arrived. */
  #staged: { readonly generation: number; readonly store: HostStore } | undefined;
  #generation = 0;
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- points are drawn, not rendered
  readonly #series = new Map<number, CpuSeries>();
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- called, not rendered
  readonly #listeners = new Set<(indices: Uint32Array) => void>();
  #changed = false;
  #settledAtMs = -Infinity;

  /** All hosts and their metrics. It is not reactive: depend on `version` or `membership`. */
  readonly store: Store = this.#store;
  /**
   * Whether a whole snapshot has arrived. Until then, an empty store does not mean an empty fleet.
   */
  known = $state(false);
  total = $state(0);
  counts: Readonly<Counts> = $state.raw(noCounts());
  /** The number of hosts whose samples are overdue, but which are not offline yet. */
  late = $state(0);
  /**
   * Whether samples can reach the dashboard at all. Only then can a host that sends none be called
   * late. Otherwise all values are only the last known ones.
   */
  canDetectLateness = $state(false);
  /**
   * The signal that lists and sort orders depend on. After a host's metrics or freshness change, it
   * is incremented at most twice a second. It is incremented immediately when the first host
   * arrives, or when an index may refer to a different host.
   */
  version = $state(0);
  /**
   * Incremented when hosts are added or removed, or their labels, display name or tracker change.
   */
  membership = $state(0);
  /**
   * Incremented with each snapshot, and when any host's item appears, disappears or changes state.
   */
  itemsVersion = $state(0);
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
  #details: ReadonlyMap<string, Detail | null> = $state.raw(new Map());

  /** The number of the snapshot that assigned the store's indices. */
  get generation(): number {
    return this.#generation;
  }

  /**
   * Calls `listener` after each batch with the indices of the changed hosts, including those that
   * only got sparkline points. Returns a function that unsubscribes.
   */
  onChange(listener: (indices: Uint32Array) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Reactive: the host may come, go, or get another index. */
  indexOf(host: string): number | undefined {
    return this.membership > 0 ? this.#store.indexOf(host) : undefined;
  }

  /** The sparkline points of a visible row. The series fills as they arrive. */
  series(index: number): CpuSeries | undefined {
    return this.#series.get(index);
  }

  /**
   * Reactive. `undefined` until the server has responded, and `null` if it does not know the host.
   */
  detail(host: string): Detail | null | undefined {
    return this.#details.get(host);
  }

  /**
   * Keeps the sparkline points of these rows and the details of these hosts, and drops all others.
   */
  keepOnly(rows: readonly number[], hosts: readonly string[]): void {
    // eslint-disable-next-line svelte/prefer-svelte-reactivity -- lives for this call only
    const wanted = new Set(rows);
    for (const index of this.#series.keys()) if (!wanted.has(index)) this.#series.delete(index);
    for (const index of wanted) {
      if (!this.#series.has(index)) this.#series.set(index, new CpuSeries());
    }
    untrack(() => {
      const kept = [...this.#details].filter(([host]) => hosts.includes(host));
      // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
      if (kept.length < this.#details.size) this.#details = new Map(kept);
    });
  }

  /** Sets the statuses that alerts give their hosts. */
  setStatuses(statuses: ReadonlyMap<string, HostStatus>): void {
    const before = this.#store.statuses;
    if (statuses === before) return;
    this.#store.statuses = statuses;
    this.#changed = true;
    const indices = [...before.keys(), ...statuses.keys()]
      .filter((host) => before.get(host) !== statuses.get(host))
      .flatMap((host) => this.#store.indexOf(host) ?? []);
    for (const listener of this.#listeners) listener(Uint32Array.from(indices));
  }

  /** Sets the forecasts of all disks, of which the soonest comes first. */
  setForecasts(disks: readonly DiskForecast[]): void {
    // eslint-disable-next-line svelte/prefer-svelte-reactivity -- lists follow `version`
    this.#store.forecasts = new Map(disks.toReversed().map((disk) => [disk.host, disk]));
    this.#changed = true;
  }

  /** Sets whether the observer is known to run. */
  setAlerting(isAlerting: boolean): void {
    this.#changed ||= isAlerting !== this.#store.isAlerting;
    this.#store.isAlerting = isAlerting;
  }

  /** Sets the hosts whose alerts are paused. */
  setPausedHosts(hosts: ReadonlySet<string>): void {
    this.#changed ||= hosts !== this.#store.paused;
    this.#store.paused = hosts;
  }

  /** Stores the hosts that match the filter's item term with this key. */
  setItemHosts(key: string, hosts: readonly string[]): void {
    // eslint-disable-next-line svelte/prefer-svelte-reactivity -- lists follow `version`
    this.#store.itemHosts.set(key, new Set(hosts));
    this.#changed = true;
  }

  /** Forgets the matching hosts of all item terms except these. */
  keepItemHosts(keys: readonly string[]): void {
    const { itemHosts } = this.#store;
    for (const key of itemHosts.keys()) if (!keys.includes(key)) itemHosts.delete(key);
  }

  apply(batch: Batch): void {
    untrack(() => {
      if (batch.metrics !== undefined) {
        this.#store.metrics.receive(batch.metrics);
        this.#changed = true;
      }
      const store = this.#storeFor(batch);
      for (const index of batch.gone) {
        store.remove(index);
        if (store === this.#store) this.#series.delete(index);
      }
      let membershipChanged = batch.gone.length > 0;
      for (const [index, info] of batch.hosts) {
        membershipChanged ||= !isListedAlike(store.info(index), info);
        store.setInfo(index, info);
      }
      batch.indices.forEach((index, i) => {
        store.setFields(index, batch.fields, i * FIELD_COUNT);
      });
      this.#changed ||= batch.indices.length > 0 || batch.gone.length > 0;
      const isSwapped = batch.complete && this.#swap(batch.generation);
      if (isSwapped || batch.itemsChanged) this.itemsVersion += 1;
      if (batch.details.length > 0) {
        const details = batch.details.map(
          ([host, detail]) => [host, withLists(this.#details.get(host), detail)] as const,
        );
        // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
        this.#details = new Map([...this.#details, ...details]);
      }
      if (this.#staged !== undefined) return;
      const drawn = this.#applyPoints(batch);
      // Show the very first host immediately. Otherwise, until the next `settle`, lists would say
      // that no host matches.
      const isFirst = this.total === 0 && this.#store.size > 0;
      if (batch.gone.length > 0 || isSwapped || isFirst) this.version += 1;
      if (membershipChanged || isSwapped) {
        this.membership += 1;
        this.total = this.#store.size;
      }
      const indices = new Uint32Array(batch.indices.length + drawn.size);
      indices.set(batch.indices);
      indices.set([...drawn], batch.indices.length);
      for (const listener of this.#listeners) listener(indices);
    });
  }

  /**
   * Recounts the hosts, and increments `version` if anything changed. Call it a few times a second.
   *
   * `nowMs` is by the browser's clock, and only throttles the updates. The other times are by the
   * server's clock. Missing samples make a host late only between `lateCountsFromMs` and
   * `lateCountsUntilMs`.
   */
  settle(
    nowMs: number,
    serverNowMs: number,
    lateCountsFromMs: number,
    lateCountsUntilMs = Infinity,
  ): void {
    untrack(() => {
      this.canDetectLateness = lateCountsFromMs !== Infinity;
      // Switching lateness detection on or off is a change, because it decides whether a host is OK
      // or unknown. The store still has the previous value, in which `Infinity` means off.
      this.#changed ||= this.canDetectLateness === (this.#store.lateCountsFromMs === Infinity);
      this.#store.lateCountsFromMs = lateCountsFromMs;
      this.#store.lateCountsUntilMs = lateCountsUntilMs;
      // Subtract 50 ms, because the caller's timer may fire slightly early. The update would
      // otherwise have to wait for the following call.
      if (!this.known || nowMs - this.#settledAtMs < SETTLE_MS - 50) return;
      this.#settledAtMs = nowMs;
      const { late } = this;
      this.#count(serverNowMs);
      // A host becomes late without any message, but lists that depend on freshness must be
      // updated.
      this.#changed ||= this.late !== late;
      if (!this.#changed) return;
      this.#changed = false;
      this.version += 1;
    });
  }

  #storeFor(batch: Batch): HostStore {
    if (batch.generation === this.#generation) return this.#store;
    // A newer snapshot may come before the last one is complete, and replaces all of it.
    if (this.#staged?.generation !== batch.generation) {
      this.#staged = { generation: batch.generation, store: new HostStore() };
    }
    return this.#staged.store;
  }

  /** Replaces the whole store with the staged snapshot, so that a list never shows half of one. */
  #swap(generation: number): boolean {
    if (this.#staged === undefined) return false;
    this.#store.replaceBy(this.#staged.store);
    this.#staged = undefined;
    this.#generation = generation;
    this.#series.clear();
    this.known = true;
    this.#changed = false;
    this.#settledAtMs = -Infinity;
    return true;
  }

  /** Adds a batch's sparkline points, and returns the indices of their hosts. */
  #applyPoints(batch: Batch): Set<number> {
    const { timestampMs } = this.#store.columns;
    for (const index of batch.indices) {
      // Drop any points that are later than the newest sample. They exist only if the host's clock
      // was set back.
      this.#series.get(index)?.dropAfter(timestampMs[index] ?? Infinity);
    }
    const { points } = batch;
    // eslint-disable-next-line svelte/prefer-svelte-reactivity -- lives for this call only
    const drawn = new Set<number>();
    for (let i = 0; i < points.length; i += POINT_NUMBERS) {
      const index = points[i] ?? -1;
      const timeMs = points[i + 1] ?? NaN;
      if (timeMs > (timestampMs[index] ?? Infinity)) continue;
      this.#series.get(index)?.insert(timeMs, points[i + 2] ?? NaN);
      drawn.add(index);
    }
    return drawn;
  }

  #count(serverNowMs: number): void {
    const counts = noCounts();
    let late = 0;
    for (const index of this.#store.all()) {
      counts[this.#store.status(index, serverNowMs)] += 1;
      if (this.#store.freshness(index, serverNowMs) === 'late') late += 1;
    }
    if (STATUSES.some((status) => this.counts[status] !== counts[status])) this.counts = counts;
    this.late = late;
  }
}

/**
 * Whether a host's names, labels and tracker are unchanged, so that it stays in its lists and
 * groups.
 */
function isListedAlike(before: Info | undefined, now: Info): boolean {
  if (before?.host !== now.host || before.display_name !== now.display_name) return false;
  if (before.expected_offline !== now.expected_offline) return false;
  if (JSON.stringify(before.tracker) !== JSON.stringify(now.tracker)) return false;
  const [labels, others] = [before.labels ?? {}, now.labels ?? {}];
  const names = Object.keys(labels);
  return (
    names.length === Object.keys(others).length &&
    names.every((name) => labels[name] === others[name])
  );
}

export const fleet = new Fleet();
