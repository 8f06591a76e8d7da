/** The range and the pinned moment of charts, which are in the address, and the ways to change them. */

import { route } from '../route.svelte';
import * as ranges from './range';
import type { Span, TimeRange } from './range';

/** A range that ends now moves on in this many steps over its length. */
const STEPS_PER_RANGE = 1_200;

/** The default range keeps its length when less than this is empty: samples may be a minute apart. */
const MIN_EMPTY_MS = 90_000;

export class Navigation {
  readonly #hostNowMs: () => number;
  readonly #home: () => TimeRange | undefined;
  /** The range before the zooming began. */
  #beforeZoom: TimeRange | undefined = $state.raw();
  /** The range after the last step by button or key. */
  #steppedTo: string | undefined;
  #pinnedInChartMs: number | undefined = $state();
  /** The earliest time at which a chart has something to show. */
  #firstMs = $state(Infinity);
  #reportedFirstMs = Infinity;
  #loading = 0;

  /**
   * `hostNowMs` returns the current time by the host's clock, and `home` a range that replaces the
   * default one. Both are reactive.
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
    // An address with a moment alone shows the time around it.
    const atMs = range === undefined && from === undefined ? this.pinnedMs : undefined;
    if (atMs !== undefined) return ranges.around(atMs, Infinity);
    const home = range === undefined && from === undefined ? this.#home() : undefined;
    const named = home ?? ranges.parseRange(route.query);
    return named === ranges.DEFAULT_RANGE && this.#hasLittleData ? ranges.GROWING_RANGE : named;
  });

  /** Whether the range begins with the first sample. */
  readonly isGrowing: boolean = $derived(this.range === ranges.GROWING_RANGE);

  /** The moment whose figures and processes are shown. */
  readonly pinnedMs: number | undefined = $derived(ranges.parseMoment(route.query.at));

  /** That moment if a link or a typed time led to it, and not a chart that is in sight. */
  readonly soughtMs: number | undefined = $derived.by(() =>
    this.pinnedMs === this.#pinnedInChartMs ? undefined : this.pinnedMs,
  );

  readonly canReset: boolean = $derived.by(() => {
    const before = this.#beforeZoom ?? this.#home();
    return before === undefined
      ? this.range.kind === 'between'
      : ranges.rangeKey(before) !== ranges.rangeKey(this.range);
  });

  readonly #nowMs: number = $derived.by(() => {
    const stepMs =
      this.range.kind === 'between'
        ? 1_000
        : Math.max(1_000, ranges.LENGTHS_MS[this.range.length] / STEPS_PER_RANGE);
    return Math.ceil(this.#hostNowMs() / stepMs) * stepMs;
  });

  /** The time to load. A growing range has to find out whether there are earlier samples. */
  readonly wholeSpan: Span = $derived(ranges.spanAt(this.range, this.#nowMs));

  /** The ends of the range now. */
  readonly span: Span = $derived(
    this.isGrowing ? ranges.grown(this.wholeSpan, this.#firstMs) : this.wholeSpan,
  );

  /** The points to load for a chart of `columns`. A growing range shows only a part of them. */
  pointsFor(columns: number): number {
    const { fromMs, toMs } = this.wholeSpan;
    return this.isGrowing ? Math.max(columns, (toMs - fromMs) / 1_000 + 1) : columns;
  }

  /** A chart reports its first sample or alert, once it has loaded its history. */
  reportFirstTime(atMs: number): void {
    this.#reportedFirstMs = Math.min(this.#reportedFirstMs, atMs);
    // A young metric of an old host may be loaded first, and must not shorten the range for a moment.
    if (this.#loading === 0) this.#firstMs = this.#reportedFirstMs;
  }

  /** A chart is loading until it calls the returned function. */
  beginLoading(): () => void {
    this.#loading += 1;
    return () => {
      this.#loading -= 1;
      // Its own report follows in the same update.
      queueMicrotask(() => {
        this.reportFirstTime(Infinity);
      });
    };
  }

  /** By the host's clock. */
  get nowMs(): number {
    return this.#hostNowMs();
  }

  /** Pins a moment of the range shown; `undefined` unpins. The back button skips this. */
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

  /** Shows another range, to which resetting the zoom leads back. */
  choose(range: TimeRange): void {
    this.#beforeZoom = undefined;
    this.#show(range);
  }

  /** Makes the range `factor` times as long, around a time, the pinned moment or its middle. */
  scale(factor: number, aroundMs = this.pinnedMs): void {
    const neighbour = ranges.neighbour(this.range, factor);
    // The next shorter range may be longer than a growing one.
    if (aroundMs === undefined && neighbour !== null && !(this.isGrowing && factor < 1)) {
      this.#step(neighbour);
      return;
    }
    const { fromMs, toMs } = this.span;
    const middleMs = (fromMs + toMs) / 2;
    this.#step(ranges.scaled(this.span, factor, aroundMs ?? middleMs, this.#nowMs));
  }

  /** Moves the range by a share of its length; a negative one leads back in time. */
  move(share: number): void {
    this.#step(ranges.moved(this.span, share, this.#nowMs));
  }

  /** Zooms to the range between two times, in either order. */
  zoomTo(oneMs: number, otherMs: number): void {
    this.#zoom(ranges.selected(oneMs, otherMs));
  }

  /** Back to the range before the zooming began. */
  reset(): void {
    if (this.canReset) this.choose(this.#beforeZoom ?? this.#home() ?? ranges.DEFAULT_RANGE);
  }

  /** Several steps in a row are one for the back button. */
  #step(range: TimeRange): void {
    this.#zoom(range, this.#steppedTo === ranges.rangeKey(this.range) ? 'replace' : 'push');
    this.#steppedTo = ranges.rangeKey(range);
  }

  #zoom(range: TimeRange | null, how: 'push' | 'replace' = 'push'): void {
    if (range === null || ranges.rangeKey(range) === ranges.rangeKey(this.range)) return;
    this.#beforeZoom ??= this.range;
    this.#show(range, how);
  }

  /** A moment stays pinned while the range has it. */
  #show(range: TimeRange, how: 'push' | 'replace' = 'push'): void {
    const atMs = this.pinnedMs;
    const stays = atMs !== undefined && ranges.isIn(ranges.spanAt(range, this.#nowMs), atMs);
    const query = { ...ranges.rangeQuery(range), at: stays ? String(atMs) : undefined };
    route.change({ range: undefined, from: undefined, to: undefined, ...query }, how);
  }
}
