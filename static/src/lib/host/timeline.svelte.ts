/** The state that all charts of one host share: live samples, cursor, and problems with history. */

import { SvelteMap } from 'svelte/reactivity';
import type { Analysis } from '../detail';
import type { LatestFigure } from '../generated/LatestFigure';
import { duplicatesIn, seriesOf } from './analysis';
import type { BusySample } from './busy-samples';
import { figureSeries } from './charts';
import type { HistoryError } from './history';
import { isContinued, LiveTail, MAX_SAMPLES, sampleOf, type TailSample } from './live-tail';
import { Semaphore } from './semaphore';

const MAX_REQUESTS = 3;

/** The server keeps no more series of one host either. */
const MAX_SERIES = 256;

/** After this many live samples, history is loaded again, which has them rolled up by then. */
const RELOAD_AFTER_SAMPLES = 600;

/** Least time between two loads of history. */
const MIN_RELOAD_MS = 10_000;

/** A late sample is in history after this long. */
const WRITTEN_AFTER_MS = 2_000;

/** 20 minutes of a tracker that lists its processes every ten seconds. */
const MAX_BUSY_SAMPLES = 120;

export class Timeline {
  readonly semaphore = new Semaphore(MAX_REQUESTS);
  readonly #tail = new LiveTail();
  #newest: Analysis | undefined;
  #hasTakenFigures = false;
  #samplesSinceReload = 0;
  #reloadedMs = Date.now();
  #lateSamples: number | undefined;
  /** When history first, and last, got samples that the charts lack. */
  #outdated: { readonly sinceMs: number; lastMs: number } | undefined;

  /** The time at which all charts have their cursor. */
  cursorMs: number | undefined = $state();
  /** Samples since the page was opened; a new list for each. */
  tail: readonly TailSample[] = $state.raw([]);
  /** Samples with processes since the page was opened: more than history keeps. */
  busySamples: readonly BusySample[] = $state.raw([]);
  /** Series that the host has sent; only ever grows, so that charts do not come and go. */
  series: readonly string[] = $state.raw([]);
  /** The unit of each figure of a script, by name; only ever grows, as `series` does. */
  readonly units = new SvelteMap<string, string | undefined>();
  /** Values of scripts since the page was opened, by series: each comes at its own times. */
  readonly figureTails = new SvelteMap<string, readonly TailSample[]>();
  /** Interfaces whose traffic others count, too. */
  duplicates: readonly string[] = $state.raw([]);
  /** Grows when history has to be loaded again. */
  generation = $state(0);
  /** Why charts have no history, by chart. */
  readonly troubles = new SvelteMap<string, HistoryError>();

  /**
   * Takes the newest analysis of the host. `limitMs` is the distance from which samples have a gap
   * between them, `lateSamples` the number of its samples that came late: only history has those.
   */
  take(analysis: Analysis, limitMs: number, lateSamples: number): void {
    if (this.#lateSamples !== undefined && lateSamples > this.#lateSamples) this.#markOutdated();
    this.#lateSamples = lateSamples;
    this.#add(analysis, limitMs);
    if (this.#isReloadDue()) this.reload();
  }

  /** Takes the last value of each figure of the host's scripts. */
  takeFigures(figures: readonly LatestFigure[]): void {
    for (const { name, value, unit, timestamp_ms: timestampMs } of figures) {
      if (!this.units.has(name)) {
        if (this.units.size >= MAX_SERIES) continue;
        // A script may begin with older values, which only history has.
        if (this.#hasTakenFigures) this.#markOutdated();
      }
      this.units.set(name, unit);
      const series = figureSeries(name);
      const tail = this.figureTails.get(series) ?? [];
      if (tail.at(-1)?.timestampMs === timestampMs) continue;
      const earlier = tail.filter((sample) => sample.timestampMs < timestampMs);
      const sample = sampleOf(timestampMs, series, value);
      this.figureTails.set(series, [...earlier, sample].slice(-MAX_SAMPLES));
    }
    this.#hasTakenFigures = true;
  }

  #add(analysis: Analysis, limitMs: number): void {
    const values = seriesOf(analysis);
    const { timestamp_ms, cpu_percentage = NaN, processes = [] } = analysis;
    const continuity = this.#tail.add(
      {
        timestampMs: timestamp_ms,
        values,
        isContinued: isContinued(this.#newest, analysis, limitMs),
      },
      limitMs,
    );
    if (continuity === 'duplicate') return;
    this.#newest = analysis;
    this.tail = [...this.#tail.samples];
    if (processes.length > 0) {
      const sample = { timestamp_ms, cpu_percentage, processes };
      this.busySamples = [...this.busySamples, sample].slice(-MAX_BUSY_SAMPLES);
    }
    this.duplicates = duplicatesIn(analysis, this.duplicates);
    this.#addSeries(values);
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

  /** Lets all charts load their history again. */
  reload(): void {
    this.generation += 1;
    this.#samplesSinceReload = 0;
    const nowMs = Date.now();
    this.#reloadedMs = nowMs;
    // Samples of the last moments may not be written yet, and need another load.
    const isWritten =
      this.#outdated === undefined || nowMs - this.#outdated.lastMs >= WRITTEN_AFTER_MS;
    this.#outdated = isWritten ? undefined : { sinceMs: nowMs, lastMs: nowMs };
  }

  #addSeries(values: ReadonlyMap<string, number>): void {
    const added = [...values.keys()].filter((name) => !this.series.includes(name));
    const room = MAX_SERIES - this.series.length;
    if (added.length > 0 && room > 0) this.series = [...this.series, ...added.slice(0, room)];
  }
}
