/** Keeps the charts' time range and pinned moment in the URL, and zooms, moves and resets them. */

import { route } from '../route.svelte';
import * as ranges from './range';
import type { Span, TimeRange } from './range';

/**
 * A live range, such as the last hour, moves forward in steps. One step is the range's length
 * divided by this number.
 */
const STEPS_PER_RANGE = 1_200;

/**
 * The default range shrinks to fit the data only if the first sample is more than this long after
 * the range's start. A shorter delay could be just the distance between two samples, which may be a
 * minute.
 */
const MIN_EMPTY_MS = 90_000;

/** The range that the user last chose on a host's page. */
let lastChosen = ranges.DEFAULT_RANGE;

export class Navigation {
  readonly #hostNowMs: () => number;
  readonly #home: () => TimeRange | undefined;
  /** The range before the zooming began. */
  #beforeZoom: TimeRange | undefined = $state.raw();
  /** The key of the range after the last zoom or move by button or keyboard. */
  #steppedTo: string | undefined;
  /** The moment that the user last pinned in a chart, as opposed to by a link or a typed time. */
  #pinnedInChartMs: number | undefined = $state();
  /** The earliest time at which a chart has something to show. */
  #firstMs = $state(Infinity);
  /**
   * The earliest time that any chart has reported. It becomes `#firstMs` once no chart is loading.
   */
  #reportedFirstMs = Infinity;
  /** The number of charts that are loading their history. */
  #loading = 0;

  /**
   * `hostNowMs` returns the current time by the host's clock. `home` may return a range to use
   * instead of the default one. Both are reactive.
   */
  constructor(hostNowMs: () => number, home: () => TimeRange | undefined = () => undefined) {
    this.#home = home;
    this.#hostNowMs = hostNowMs;
  }

  readonly #hasLittleData: boolean = $derived.by(() => {
    const { fromMs } = ranges.spanAt(ranges.DEFAULT_RANGE, this.#hostNowMs());
    return Number.isFinite(this.#firstMs) && this.#firstMs > fromMs + MIN_EMPTY_MS;
  });

  readonly range: TimeRange = $derived.by(() => {
    const { range, from } = route.query;
    // A URL with a moment but no range shows the time around that moment.
    const atMs = range === undefined && from === undefined ? this.pinnedMs : undefined;
    if (atMs !== undefined) return ranges.around(atMs, Infinity);
    const home = range === undefined && from === undefined ? this.#home() : undefined;
    const named = home ?? ranges.parseRange(route.query);
    return named === ranges.DEFAULT_RANGE && this.#hasLittleData ? ranges.GROWING_RANGE : named;
  });

  /**
   * Whether the range is "growing": there is too little data to fill the default range, so it
   * begins at the first sample and gets longer as samples arrive.
   */
  readonly isGrowing: boolean = $derived(this.range === ranges.GROWING_RANGE);

  /** The moment whose values and processes are shown. */
  readonly pinnedMs: number | undefined = $derived(ranges.parseMoment(route.query.at));

  /**
   * The pinned moment if it came from a link or a typed time, rather than from a click in a chart.
   */
  readonly soughtMs: number | undefined = $derived.by(() =>
    this.pinnedMs === this.#pinnedInChartMs ? undefined : this.pinnedMs,
  );

  readonly canReset: boolean = $derived.by(() => {
    const before = this.#beforeZoom ?? this.#home();
    return before === undefined
      ? this.range.kind === 'between'
      : ranges.rangeKey(before) !== ranges.rangeKey(this.range);
  });

  /** The current time, rounded up so that a long range is redrawn less often than a short one. */
  readonly #nowMs: number = $derived.by(() => {
    const stepMs =
      this.range.kind === 'between'
        ? 1_000
        : Math.max(1_000, ranges.LENGTHS_MS[this.range.length] / STEPS_PER_RANGE);
    return Math.ceil(this.#hostNowMs() / stepMs) * stepMs;
  });

  /** The span to load. A growing range loads more than it shows, to find any earlier samples. */
  readonly wholeSpan: Span = $derived(ranges.spanAt(this.range, this.#nowMs));

  /** The span to show. */
  readonly span: Span = $derived(
    this.isGrowing ? ranges.grown(this.wholeSpan, this.#firstMs) : this.wholeSpan,
  );

  /**
   * How many points to load for a chart with `columns`. A growing range shows only part of what it
   * loads, so it needs a point for every second.
   */
  pointsFor(columns: number): number {
    const { fromMs, toMs } = this.wholeSpan;
    return this.isGrowing ? Math.max(columns, (toMs - fromMs) / 1_000 + 1) : columns;
  }

  /**
   * Each chart calls this with the time of its first sample or alert, once its history has loaded.
   */
  reportFirstTime(atMs: number): void {
    this.#reportedFirstMs = Math.min(this.#reportedFirstMs, atMs);
    // Wait for all charts. If the chart of a recently added metric loaded first, its late first
    // sample would briefly shorten the range of all charts.
    if (this.#loading === 0) this.#firstMs = this.#reportedFirstMs;
  }

  /** Marks a chart as loading until the returned function is called. */
  beginLoading(): () => void {
    this.#loading += 1;
    return () => {
      this.#loading -= 1;
      // Update `#firstMs` if this was the last chart to load; `Infinity` adds no time of its own.
      // Wait a microtask, because the chart calls `reportFirstTime` later in the same update.
      queueMicrotask(() => {
        this.reportFirstTime(Infinity);
      });
    };
  }

  /** The current time by the host's clock. */
  get nowMs(): number {
    return this.#hostNowMs();
  }

  /** Pins a moment in the visible range; `undefined` unpins. This adds no browser history entry. */
  pin(atMs: number | undefined): void {
    this.#pinnedInChartMs = atMs === undefined ? undefined : Math.max(0, Math.round(atMs));
    const at = this.#pinnedInChartMs?.toString();
    route.change({ ...ranges.rangeQuery(this.range), at, resource: undefined }, 'replace');
  }

  /** Shows the hour around a moment, and pins it. */
  goTo(atMs: number): void {
    this.#beforeZoom ??= this.range;
    const query = ranges.rangeQuery(ranges.around(atMs, this.nowMs));
    route.change({ range: undefined, resource: undefined, ...query, at: String(atMs) });
  }

  /** Shows another range, and makes it the one that "Reset zoom" returns to. */
  choose(range: TimeRange): void {
    if (route.view === 'host') lastChosen = range;
    this.#beforeZoom = undefined;
    this.#show(range);
  }

  /**
   * Sets the range with which a host's page opens, unless the URL asks for a time. It is the range
   * that was chosen for the previous host, or else one that reaches back to this host's last sample.
   */
  resume(sampleAgeMs: number): void {
    const { range, from, at, item } = route.query;
    if ((range ?? from ?? at) !== undefined) return;
    const isChosen = lastChosen !== ranges.DEFAULT_RANGE && lastChosen !== ranges.GROWING_RANGE;
    // A removed item has a default range of its own.
    const wanted = isChosen ? lastChosen : ranges.reaching(item === undefined ? sampleAgeMs : 0);
    if (wanted !== ranges.DEFAULT_RANGE) this.#show(wanted, 'replace');
  }

  /** Makes the range `factor` times as long, around a time, the pinned moment or its middle. */
  scale(factor: number, aroundMs = this.pinnedMs): void {
    const neighbour = ranges.neighbour(this.range, factor);
    // Without a time to zoom around, switch to the next preset. The exception is zooming into a
    // growing range, where even the next shorter preset may be longer than the visible span.
    if (aroundMs === undefined && neighbour !== null && !(this.isGrowing && factor < 1)) {
      this.#step(neighbour);
      return;
    }
    const { fromMs, toMs } = this.span;
    const middleMs = (fromMs + toMs) / 2;
    this.#step(ranges.scaled(this.span, factor, aroundMs ?? middleMs, this.#nowMs));
  }

  /** Moves the range by a fraction of its length. A negative fraction moves back in time. */
  move(share: number): void {
    this.#step(ranges.moved(this.span, share, this.#nowMs));
  }

  /** Zooms to the range between two times, in either order. */
  zoomTo(oneMs: number, otherMs: number): void {
    this.#zoom(ranges.selected(oneMs, otherMs));
  }

  /** Returns to the range from before the zooming began. */
  reset(): void {
    if (this.canReset) this.choose(this.#beforeZoom ?? this.#home() ?? ranges.DEFAULT_RANGE);
  }

  /** Zooms or moves by one step. Consecutive steps share one browser history entry. */
  #step(range: TimeRange): void {
    this.#zoom(range, this.#steppedTo === ranges.rangeKey(this.range) ? 'replace' : 'push');
    this.#steppedTo = ranges.rangeKey(range);
  }

  #zoom(range: TimeRange | null, how: 'push' | 'replace' = 'push'): void {
    if (range === null || ranges.rangeKey(range) === ranges.rangeKey(this.range)) return;
    this.#beforeZoom ??= this.range;
    this.#show(range, how);
  }

  /** Writes a range to the URL. The pinned moment stays if it is inside the new range. */
  #show(range: TimeRange, how: 'push' | 'replace' = 'push'): void {
    const atMs = this.pinnedMs;
    const stays = atMs !== undefined && ranges.isIn(ranges.spanAt(range, this.#nowMs), atMs);
    const query = { ...ranges.rangeQuery(range), at: stays ? String(atMs) : undefined };
    route.change({ range: undefined, from: undefined, to: undefined, ...query }, how);
  }
}
