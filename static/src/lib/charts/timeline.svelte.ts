/**
 * Holds the state that all charts of one host share: live samples, the cursor and history errors.
 *
 * A "list" is a set of items that the host reports on its own schedule, such as its containers. A
 * "stack" is a stacked chart of one metric of all items in a list.
 */

import { untrack } from 'svelte';
import { SvelteMap } from 'svelte/reactivity';
import { sampleIntervalMs, type Detail } from '../fleet/detail';
import type { HostList, LatestCustomMetric } from '../generated';
import { duplicatesIn } from '../host-page/analysis';
import type { BusySample } from '../host-page/busy-samples';
import { valuesOfStack } from '../lists/stacks';
import { hasHistory, isSparse, readMetric } from '../metrics';
import { joined, joinedSparse, joinedStack, type ChartData } from './chart-data';
import type { Resolution } from './export';
import type { HistoryError, HistoryResponse } from './history';
import {
  isContinued,
  LiveTail,
  MAX_SAMPLES,
  mergedTails,
  sampleOf,
  type SampleIdentity,
  type TailSample,
} from './live-tail';
import { Semaphore } from './semaphore';

const MAX_REQUESTS = 3;

/**
 * The maximum number of series that get charts automatically. The series of a list do not count:
 * they get charts only when the user opens an item.
 */
const MAX_SERIES = 256;

/**
 * Reload history after this many live samples. By then the server has aggregated them, so history
 * can replace them.
 */
const RELOAD_AFTER_SAMPLES = 600;

/** The minimum time between two loads of history. */
const MIN_RELOAD_MS = 10_000;

/** How long the server needs to write a late sample to history. */
const WRITTEN_AFTER_MS = 2_000;

/**
 * The process samples kept: 20 minutes of a tracker that reports its processes every ten seconds.
 */
const MAX_BUSY_SAMPLES = 120;

/**
 * The live samples kept for a stack: 20 minutes of a list that arrives every five seconds. The
 * limit is low because each sample may have hundreds of values.
 */
const MAX_STACKED = 240;

type Metrics = NonNullable<Detail['metrics']>;

export class Timeline {
  /** The resolution of the chart that loaded its history last. */
  resolution: Resolution | undefined = $state.raw();
  readonly semaphore = new Semaphore(MAX_REQUESTS);
  readonly #tail = new LiveTail();
  #newest: SampleIdentity | undefined;
  /**
   * Whether a message has arrived. A custom metric that appears in a later message is new, and
   * causes a reload of history. Those in the first message do not.
   */
  #hasCustomMetrics = false;
  #samplesSinceReload = 0;
  #stackedSinceReload = 0;
  #reloadedMs = Date.now();
  /** The host's count of late samples in the previous message. */
  #lateSamples: number | undefined;
  /**
   * Set while history has samples that the charts lack, so that a reload is needed. It holds the
   * times at which this was first and last noticed.
   */
  #outdated: { readonly sinceMs: number; lastMs: number } | undefined;

  /** The time at which all charts have their cursor. */
  cursorMs: number | undefined = $state();
  /** The samples since the host's page was opened. Each new sample replaces the array. */
  tail: readonly TailSample[] = $state.raw([]);
  /** The samples with processes since the host's page was opened. History keeps fewer of them. */
  busySamples: readonly BusySample[] = $state.raw([]);
  /**
   * The unit of each series that the host has sent and history stores. Entries are never removed,
   * so that charts do not disappear.
   */
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
  units: ReadonlyMap<string, string> = $state.raw(new Map());
  readonly series: readonly string[] = $derived([...this.units.keys()]);
  /** The live values of scripts and lists, by series. Each series has its own timestamps. */
  readonly sparseTails = new SvelteMap<string, readonly TailSample[]>();
  #lists: readonly HostList[] = $state.raw([]);
  /** The interfaces whose traffic is also counted by another interface. */
  duplicates: readonly string[] = $state.raw([]);
  /** Incremented when history has to be reloaded. */
  generation = $state(0);
  /** The errors of loading history, by chart id. */
  readonly historyErrors = new SvelteMap<string, HistoryError>();

  /** Adds the host's newest detail message. Samples more than `maxGapMs` apart have a gap. */
  receive(detail: Detail, maxGapMs: number): void {
    const { metrics = {}, late_samples: lateSamples } = detail;
    // A late sample is one that reached the server after newer ones, as after an outage. The server
    // stores it in history but does not push it, so reload history when the count rises.
    if (this.#lateSamples !== undefined && lateSamples > this.#lateSamples) this.#markOutdated();
    this.#lateSamples = lateSamples;
    this.#lists = detail.lists ?? [];
    this.#addCustomMetrics(detail.figures ?? []);
    this.#addSeries(metrics);
    this.#addSamples(detail, maxGapMs);
    if (this.#isReloadDue()) this.reload();
  }

  /**
   * Records the live values of one series of a list. Call this in an effect. Lists have too many
   * series to record all of them.
   */
  recordSeries(series: string): void {
    const hostList = this.#listOf(series);
    const value = hostList?.metrics[series]?.value;
    if (hostList === undefined || value === undefined) return;
    untrack(() => {
      this.#addSparse(series, sampleOf(hostList.timestamp_ms, series, value));
    });
  }

  /** Like `recordSeries`, for all series of a stack. They are stored together under its pattern. */
  recordStack(pattern: string): void {
    const hostList = this.#listOf(pattern);
    if (hostList === undefined || hostList.unknown !== undefined) return;
    untrack(() => {
      const timestampMs = hostList.timestamp_ms;
      if (this.sparseTails.get(pattern)?.at(-1)?.timestampMs === timestampMs) return;
      this.#addSparse(
        pattern,
        { timestampMs, values: valuesOfStack(pattern, hostList) },
        MAX_STACKED,
      );
      // Reload history shortly before the oldest live samples are dropped, or they would leave a
      // gap.
      this.#stackedSinceReload += 1;
      if (this.#stackedSinceReload === MAX_STACKED - 10) this.#markOutdated();
    });
  }

  /** The data of a stacked chart: its history, followed by the live samples in `tail`. */
  dataOfStack(
    pattern: string,
    lines: readonly (readonly string[])[],
    response: HistoryResponse | undefined,
    tail: readonly TailSample[],
  ): ChartData {
    return joinedStack(lines, response, tail, untrack(() => this.#listOf(pattern))?.list.every_ms);
  }

  /**
   * The data of `lines`, each the sum of some series: their history, followed by their live values.
   */
  dataOf(
    lines: readonly (readonly string[])[],
    response: HistoryResponse | undefined,
    isLive: boolean,
    maxGapMs: number,
  ): ChartData {
    const series = lines[0]?.[0] ?? '';
    if (!isSparse(series)) return joined(lines, response, isLive ? this.tail : [], maxGapMs);
    const tails = lines.flat().map((one) => (isLive ? this.sparseTails.get(one) : undefined) ?? []);
    const everyMs = this.#listOf(series)?.list.every_ms;
    return tails.length === 1
      ? joinedSparse(series, response, tails.flat(), everyMs)
      : joinedStack(lines, response, mergedTails(tails), everyMs);
  }

  #listOf(series: string): HostList | undefined {
    return this.#lists.find(({ list }) => series.startsWith(`${list.kind}:`));
  }

  #addCustomMetrics(customMetrics: readonly LatestCustomMetric[]): void {
    for (const { name, value, timestamp_ms } of customMetrics) {
      const series = `figure:${name}`;
      if (!this.sparseTails.has(series)) {
        if (this.sparseTails.size >= MAX_SERIES) continue;
        // A new custom metric may begin with older values, which only history has.
        if (this.#hasCustomMetrics) this.#markOutdated();
      }
      this.#addSparse(series, sampleOf(timestamp_ms, series, value));
    }
    this.#hasCustomMetrics = true;
  }

  #addSparse(series: string, sample: TailSample, max = MAX_SAMPLES): void {
    const { timestampMs } = sample;
    const tail = this.sparseTails.get(series) ?? [];
    if (tail.at(-1)?.timestampMs === timestampMs) return;
    const earlier = tail.filter((one) => one.timestampMs < timestampMs);
    this.sparseTails.set(series, [...earlier, sample].slice(-max));
  }

  #addSamples(detail: Detail, maxGapMs: number): void {
    const { analysis, metrics = {}, between = [] } = detail;
    const { run, timestamp_ms, sequence, cpu_percentage = NaN, processes = [] } = analysis;
    // An effect may run again for the same detail.
    if (timestamp_ms === this.#newest?.timestamp_ms) return;
    const interval_ms = sampleIntervalMs(detail);
    // A host may send several samples in one message. The first detail message after the page opens
    // has only the newest of those samples. The others soon reach history, which must then be
    // reloaded.
    const unseenMs =
      this.#newest === undefined ? (analysis.interval_ms ?? 0) - (interval_ms ?? 0) : 0;
    if (unseenMs > 0) this.#markOutdated();
    for (const { values, ...numbers } of between) {
      this.#add({ ...numbers, run, interval_ms }, Object.entries(values), maxGapMs, 0);
    }
    const values = Object.entries(metrics).map(([name, { value }]) => [name, value] as const);
    this.#add({ timestamp_ms, sequence, run, interval_ms }, values, maxGapMs, unseenMs);
    this.tail = [...this.#tail.samples];
    if (processes.length > 0) {
      const sample = { timestamp_ms, cpu_percentage, processes };
      this.busySamples = [...this.busySamples, sample].slice(-MAX_BUSY_SAMPLES);
    }
    this.duplicates = duplicatesIn(analysis, this.duplicates);
  }

  #add(
    sample: SampleIdentity,
    values: readonly (readonly [name: string, value: number])[],
    maxGapMs: number,
    unseenMs: number,
  ): void {
    const continuity = this.#tail.add(
      {
        timestampMs: sample.timestamp_ms,
        // eslint-disable-next-line svelte/prefer-svelte-reactivity -- never changed
        values: new Map(values),
        isContinued: isContinued(this.#newest, sample, maxGapMs),
        ...(unseenMs > 0 && { unseenMs }),
      },
      maxGapMs,
    );
    if (continuity === 'duplicate') return;
    this.#newest = sample;
    this.#samplesSinceReload += 1;
    if (continuity !== 'next' || this.#samplesSinceReload === RELOAD_AFTER_SAMPLES) {
      this.#markOutdated();
    }
  }

  #markOutdated(): void {
    const nowMs = Date.now();
    if (this.#outdated === undefined) this.#outdated = { sinceMs: nowMs, lastMs: nowMs };
    else this.#outdated.lastMs = nowMs;
  }

  #isReloadDue(): boolean {
    if (this.#outdated === undefined) return false;
    const nowMs = Date.now();
    return (
      nowMs - this.#outdated.sinceMs >= WRITTEN_AFTER_MS &&
      nowMs - this.#reloadedMs >= MIN_RELOAD_MS
    );
  }

  /** Makes all charts reload their history. */
  reload(): void {
    this.generation += 1;
    this.#samplesSinceReload = 0;
    this.#stackedSinceReload = 0;
    const nowMs = Date.now();
    this.#reloadedMs = nowMs;
    // The most recent late samples may not be written yet. They need another reload.
    const isWritten =
      this.#outdated === undefined || nowMs - this.#outdated.lastMs >= WRITTEN_AFTER_MS;
    this.#outdated = isWritten ? undefined : { sinceMs: nowMs, lastMs: nowMs };
  }

  #addSeries(metrics: Metrics): void {
    const changed = Object.entries(metrics).filter(([name, { unit }]) =>
      this.units.has(name)
        ? this.units.get(name) !== unit
        : this.units.size < MAX_SERIES && hasHistory(name),
    );
    if (changed.length === 0) return;
    // If there are too many series, keep the busiest interfaces and drop the rest, as history does.
    const rank = ([name, { value }]: (typeof changed)[number]) =>
      readMetric(name).kind === 'network' ? value : Number.MAX_VALUE;
    const added = changed
      .sort((a, b) => rank(b) - rank(a))
      .map(([name, { unit }]) => [name, unit] as const);
    // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
    this.units = new Map([...new Map([...this.units, ...added])].slice(0, MAX_SERIES));
  }
}
