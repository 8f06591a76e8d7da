/** Supplies the line of one host in the comparison: its history, joined with its live samples. */

import { untrack } from 'svelte';
import { firstTimeMs, type ChartData } from '../charts/chart-data';
import { exportRequests } from '../charts/export';
import { HistoryLoader } from '../charts/history-loader.svelte';
import { gapMs } from '../charts/live-tail';
import type { Navigation } from '../charts/navigation.svelte';
import { rangeKey } from '../charts/range';
import { Timeline } from '../charts/timeline.svelte';
import { clock } from '../clock.svelte';
import type { CsvRequest } from '../csv';
import { metricOf, sampleIntervalMs } from '../fleet/detail';
import { fleet } from '../fleet/fleet.svelte';
import { readHostName } from '../fleet/host-name';
import { connection } from '../live/connection.svelte';
import { DEFAULT_INTERVAL_MS } from '../live/rows';
import { summands, type ComparedMetric } from './metrics';

/** What all lines of the chart share; reactive. */
export interface SharedChartState {
  /** Limits the concurrent requests of all lines, and collects their errors by host. */
  readonly timeline: Timeline;
  readonly navigation: Navigation;
  readonly metric: ComparedMetric;
  /** The chart's unit, which is taken from the first host that has the metric. */
  readonly unit: string;
  readonly columns: number;
  readonly hasHistory: boolean;
}

export class HostLine {
  readonly host: string;
  readonly timeline = new Timeline();
  readonly loader: HistoryLoader;
  readonly #shared: SharedChartState;

  constructor(host: string, shared: SharedChartState) {
    this.host = host;
    this.#shared = shared;
    this.loader = new HistoryLoader(shared.timeline, host);
  }

  readonly #detail = $derived.by(() => fleet.detail(this.host));
  readonly #maxGapMs = $derived.by(() => {
    const intervalMs = fleet.store.columns.intervalMs[fleet.indexOf(this.host) ?? -1];
    const promisedMs = sampleIntervalMs(this.#detail);
    return gapMs(promisedMs ?? intervalMs ?? DEFAULT_INTERVAL_MS, connection.pushIntervalMs);
  });
  readonly #resources = $derived.by(() =>
    summands(this.#shared.metric.id, this.timeline.series, this.timeline.duplicates),
  );
  /**
   * The resources to request. For network traffic the list is empty until the host's interfaces are
   * known. `cpu` is requested then, only to find out whether history has the host.
   */
  readonly #requested = $derived(this.#resources.length > 0 ? this.#resources : ['cpu']);

  /** Changes when history has to be loaded again; empty while there is none to load. */
  readonly #historyKey = $derived.by(() => {
    const { timeline, navigation, columns, hasHistory } = this.#shared;
    // Wait for the server's first snapshot of the fleet, which says whether history is on.
    const canLoad = fleet.known && hasHistory && connection.isOpen;
    if (!canLoad || columns === 0 || !this.#isName) return '';
    const generation = timeline.generation + this.timeline.generation;
    return [
      generation,
      rangeKey(navigation.range),
      navigation.pointsFor(columns),
      ...this.#requested,
    ].join();
  });

  readonly #lists = $derived(this.#detail?.lists);
  /** The metric names as a string, so that a sample with the same names triggers no update. */
  readonly #names = $derived(JSON.stringify(Object.keys(this.#detail?.metrics ?? {})));

  /** The names of the metrics that the host has now or had since the view was opened. */
  readonly sent: readonly string[] = $derived([
    ...this.timeline.series,
    ...(JSON.parse(this.#names) as string[]),
    ...(this.#lists ?? []).flatMap(({ metrics }) => Object.keys(metrics)),
  ]);

  /** The metric's unit on this host; `undefined` if the host has no value for it. */
  readonly unit: string | undefined = $derived.by(() => {
    const [series = ''] = this.#resources;
    return metricOf(this.#detail, series)?.unit ?? this.loader.response?.series.get(series)?.unit;
  });

  /** Whether this host's unit differs from the chart's. Its line is then not drawn. */
  readonly hasOtherUnit: boolean = $derived.by(
    () => this.unit !== undefined && this.unit !== this.#shared.unit,
  );

  readonly data: ChartData = $derived.by(() => {
    const isLive = this.#shared.navigation.range.kind === 'last';
    const parts = this.hasOtherUnit ? [] : this.#resources;
    return this.timeline.dataOf([parts], this.loader.response, isLive, this.#maxGapMs);
  });

  /** Whether neither the fleet nor history has the host. */
  get isUnknown(): boolean {
    const { hasHistory, timeline } = this.#shared;
    if (!fleet.known || fleet.indexOf(this.host) !== undefined) return false;
    return (
      !hasHistory || !this.#isName || timeline.historyErrors.get(this.host)?.kind === 'unknown'
    );
  }

  /** The requests that export this line as CSV. */
  exportRequests(): CsvRequest[] {
    const { response } = this.loader;
    return response
      ? exportRequests(this.host, this.#resources, this.#shared.navigation.span, response)
      : [];
  }

  get #isName(): boolean {
    return readHostName(this.host) === this.host;
  }

  /** Receives live samples and loads history for as long as the calling effect lives. */
  start(): void {
    $effect(() => {
      const detail = this.#detail;
      if (!detail) return;
      untrack(() => {
        this.timeline.receive(detail, this.#maxGapMs);
      });
    });
    $effect(() => {
      this.timeline.recordSeries(this.#shared.metric.id);
    });
    $effect(() => (this.loader.isLoading ? this.#shared.navigation.beginLoading() : undefined));
    $effect(() => {
      const { navigation, hasHistory } = this.#shared;
      if (!hasHistory || this.loader.response) navigation.reportFirstTime(firstTimeMs(this.data));
    });
    this.loader.start(
      () => this.#historyKey || undefined,
      () => {
        const { navigation, columns } = this.#shared;
        const { fromMs } = navigation.wholeSpan;
        const toMs = Math.max(fromMs + 1, Math.min(navigation.wholeSpan.toMs, clock.serverNowMs));
        const points = navigation.pointsFor(columns);
        return { host: this.host, resources: this.#requested, fromMs, toMs, points };
      },
      () => `${this.#shared.metric.id} ${rangeKey(this.#shared.navigation.range)}`,
    );
  }
}
