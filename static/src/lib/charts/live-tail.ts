/** The newest samples of a host since its page was opened, at full resolution. */

export interface TailSample {
  readonly timestampMs: number;
  /** Figures by their names in history. */
  readonly values: ReadonlyMap<string, number>;
  /** Whether the host took every sample since the one before, even if the page did not get them. */
  readonly isContinued?: boolean;
  /** For how long before it the host sent samples in the same message that the page did not get. */
  readonly unseenMs?: number;
}

/** The place of a sample among those of its host. `interval_ms` is the time between samples. */
export interface SampleIdentity {
  readonly timestamp_ms: number;
  readonly run?: string | undefined;
  readonly sequence?: number | undefined;
  readonly interval_ms?: number | undefined;
}

/** A sample of one figure. */
export function sampleOf(timestampMs: number, series: string, value: number): TailSample {
  return { timestampMs, values: new Map([[series, value]]) };
}

/** Joins the samples of several series into one sample for each time, the oldest first. */
export function mergedTails(tails: readonly (readonly TailSample[])[]): TailSample[] {
  const byTime = new Map<number, TailSample['values']>();
  for (const { timestampMs, values } of tails.flat()) {
    byTime.set(timestampMs, new Map([...(byTime.get(timestampMs) ?? []), ...values]));
  }
  return [...byTime]
    .sort(([one], [other]) => one - other)
    .map(([timestampMs, values]) => ({ timestampMs, values }));
}

/** 20 minutes of a host that samples every second. */
export const MAX_SAMPLES = 1_200;

/** Between two points further apart than this many of their distances is a gap. */
export const GAP_DISTANCES = 1.5;

/** Least time between two details of a host; more than a server needs at its usual pace. */
const MIN_DETAIL_MS = 100;

/** Delays vary by this much. */
const JITTER_MS = 100;

/**
 * Between samples further apart than this is a gap. Each detail has only the newest sample, so those
 * of a host that samples about as often are up to an interval and a detail apart without any fault.
 */
export function gapMs(intervalMs: number, pushIntervalMs: number): number {
  return Math.max(
    GAP_DISTANCES * intervalMs,
    intervalMs + Math.max(pushIntervalMs, MIN_DETAIL_MS) + JITTER_MS,
  );
}

/**
 * Whether a host sampled without a pause from one analysis to a later one. A frozen or hidden tab
 * gets only some analyses; their numbers show that the others exist.
 */
export function isContinued(
  before: SampleIdentity | undefined,
  next: SampleIdentity,
  maxGapMs: number,
): boolean {
  if (before?.sequence === undefined || next.sequence === undefined) return false;
  const missed = next.sequence - before.sequence - 1;
  if (next.run !== before.run || missed < 1) return false;
  return next.timestamp_ms - before.timestamp_ms - missed * (next.interval_ms ?? 0) <= maxGapMs;
}

/** How a sample relates to those before it. */
export type Continuity = 'next' | 'duplicate' | 'after a gap' | 'clock set back';

export class LiveTail {
  readonly #samples: TailSample[] = [];

  /** Oldest first. */
  get samples(): readonly TailSample[] {
    return this.#samples;
  }

  /**
   * Adds the newest sample of the host. One with an earlier time means that the host's clock was set
   * back: later samples are dropped. `maxGapMs` is the result of `gapMs`; samples were missed only
   * between those more than twice as far apart.
   */
  add(sample: TailSample, maxGapMs: number): Continuity {
    let newest = this.#samples.at(-1);
    if (newest?.timestampMs === sample.timestampMs) return 'duplicate';
    const isSetBack = newest !== undefined && newest.timestampMs > sample.timestampMs;
    while (newest !== undefined && newest.timestampMs > sample.timestampMs) {
      this.#samples.pop();
      newest = this.#samples.at(-1);
    }
    if (newest?.timestampMs === sample.timestampMs) this.#samples.pop();
    this.#samples.push(sample);
    if (this.#samples.length > MAX_SAMPLES) this.#samples.shift();
    if (isSetBack) return 'clock set back';
    if (newest === undefined) return 'next';
    const distanceMs = sample.timestampMs - newest.timestampMs;
    return distanceMs > 2 * maxGapMs ? 'after a gap' : 'next';
  }
}
