/** The reactive side of the store: lists, counts and titles follow it, at a pace that can be read. */

import { untrack } from 'svelte';
import type { Info } from '../generated';
import { POINT_NUMBERS, type Batch } from '../live/mirror';
import { FIELD_COUNT } from '../live/rows';
import { withLists, type Detail } from './detail';
import { GRADES, noCounts, type Counts } from './levels';
import { CpuSeries } from './series';
import { HostStore, type Store } from './store';

/** Time between two steps of `version`: rows that move more often cannot be read. */
const SETTLE_MS = 500;

export class Fleet {
  readonly #store = new HostStore();
  /** A snapshot of which not every host has arrived yet. */
  #staged: { readonly generation: number; readonly store: HostStore } | undefined;
  #generation = 0;
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- points are drawn, not rendered
  readonly #series = new Map<number, CpuSeries>();
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- called, not rendered
  readonly #listeners = new Set<(indices: Uint32Array) => void>();
  #changed = false;
  #settledAtMs = -Infinity;

  /** All hosts and their figures; not reactive, see `version` and `membership`. */
  readonly store: Store = this.#store;
  /** Whether a whole snapshot has arrived: only then does "no host" mean that there is none. */
  known = $state(false);
  total = $state(0);
  counts: Readonly<Counts> = $state.raw(noCounts());
  late = $state(0);
  /** Whether hosts can be called late; otherwise all figures are the last known. */
  canDetectLateness = $state(false);
  /**
   * Lists and sorts follow this alone. It grows at most twice a second when a figure or the freshness
   * of a host changed, and at once when the first host comes or an index stands for another host.
   */
  version = $state(0);
  /** Grows when hosts come, go or get other labels, another display name or another tracker. */
  membership = $state(0);
  /** Grows with each snapshot, and when an item of any host came, went or got another state. */
  itemsVersion = $state(0);
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
  #details: ReadonlyMap<string, Detail | null> = $state.raw(new Map());

  /** The snapshot that gave the store its indices. */
  get generation(): number {
    return this.#generation;
  }

  /**
   * Runs `listener` with the hosts of every applied batch, those with only new points too, until the
   * returned function is called.
   */
  onChange(listener: (indices: Uint32Array) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Reactive: the host may come, go, or get another index. */
  indexOf(host: string): number | undefined {
    return this.membership > 0 ? this.#store.indexOf(host) : undefined;
  }

  /** Recent points of a row in sight; it fills as they arrive. */
  series(index: number): CpuSeries | undefined {
    return this.#series.get(index);
  }

  /** Reactive; `undefined` until the server has answered, `null` when it does not know the host. */
  detail(host: string): Detail | null | undefined {
    return this.#details.get(host);
  }

  /** Keeps points of these rows and details of these hosts, and of no others. */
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

  /** Takes the names of all hosts that the observer calls silent. */
  setOfflineHosts(hosts: ReadonlySet<string>): void {
    this.#changed ||= hosts !== this.#store.offlineHosts;
    this.#store.offlineHosts = hosts;
  }

  /** Takes the levels that raised alerts give their hosts at least. */
  setMinLevels(levels: ReadonlyMap<string, readonly number[]>): void {
    const indices = Uint32Array.from(this.#store.setMinLevels(levels));
    if (indices.length === 0) return;
    this.#changed = true;
    for (const listener of this.#listeners) listener(indices);
  }

  /** Takes the names of all paused hosts. */
  setPausedHosts(hosts: ReadonlySet<string>): void {
    this.#changed ||= hosts !== this.#store.paused;
    this.#store.paused = hosts;
  }

  /** Takes the hosts that have an item of the filter. */
  setItemHosts(key: string, hosts: readonly string[]): void {
    // eslint-disable-next-line svelte/prefer-svelte-reactivity -- lists follow `version`
    this.#store.itemHosts.set(key, new Set(hosts));
    this.#changed = true;
  }

  /** Forgets the hosts with any other item. */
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
      // The very first host must not wait: until then lists say that none matches.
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

  /** Call this a few times a second: it counts hosts and lets lists follow, if something changed. */
  settle(
    nowMs: number,
    serverNowMs: number,
    lateCountsFromMs: number,
    lateCountsUntilMs = Infinity,
  ): void {
    untrack(() => {
      this.canDetectLateness = lateCountsFromMs !== Infinity;
      // Whether a host is called OK depends on it.
      this.#changed ||= this.canDetectLateness === (this.#store.lateCountsFromMs === Infinity);
      this.#store.lateCountsFromMs = lateCountsFromMs;
      this.#store.lateCountsUntilMs = lateCountsUntilMs;
      if (!this.known || nowMs - this.#settledAtMs < SETTLE_MS - 50) return;
      this.#settledAtMs = nowMs;
      const { late } = this;
      this.#count(serverNowMs);
      // Nothing arrives from a host that becomes late, and yet lists by freshness change.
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

  /** A snapshot replaces everything at once, so that a list never shows half of one. */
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

  /** Returns the hosts that have new points. */
  #applyPoints(batch: Batch): Set<number> {
    const { timestampMs } = this.#store.columns;
    for (const index of batch.indices) {
      // Later points are from before the host's clock was set back.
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
      counts[this.#store.grade(index, serverNowMs)] += 1;
      if (this.#store.freshness(index, serverNowMs) === 'late') late += 1;
    }
    if (GRADES.some((grade) => this.counts[grade] !== counts[grade])) this.counts = counts;
    this.late = late;
  }
}

/** Whether lists and groups can show a host where it was: with the same names, labels and tracker. */
function isListedAlike(before: Info | undefined, now: Info): boolean {
  if (before?.host !== now.host || before.display_name !== now.display_name) return false;
  if (JSON.stringify(before.tracker) !== JSON.stringify(now.tracker)) return false;
  const [labels, others] = [before.labels ?? {}, now.labels ?? {}];
  const names = Object.keys(labels);
  return (
    names.length === Object.keys(others).length &&
    names.every((name) => labels[name] === others[name])
  );
}

export const fleet = new Fleet();
