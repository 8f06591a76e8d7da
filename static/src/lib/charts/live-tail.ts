/** Keeps the samples that a host has sent since its page was opened, at full resolution. */

export interface TailSample {
  readonly timestampMs: number;
  /** The values by series name. */
  readonly values: ReadonlyMap<string, number>;
  /**
   * Whether the host took every sample since the previous one, even if the dashboard missed some.
   */
  readonly isContinued?: boolean;
  /** The time covered by earlier samples of the same message, which the dashboard did not get. */
  readonly unseenMs?: number;
}

/** Identifies a sample in its host's sequence. `interval_ms` is the time between samples. */
export interface SampleIdentity {
  readonly timestamp_ms: number;
  /** Identifies one run of the tracker. It changes whenever the tracker starts. */
  readonly run?: string | undefined;
  /** The sample's number within that run. */
  readonly sequence?: number | undefined;
  readonly interval_ms?: number | undefined;
}

/** Builds a sample with a single value. */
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

/** A line has a gap between two points that are more than this many intervals apart. */
export const GAP_DISTANCES = 1.5;

/**
 * The minimum time assumed between two detail messages, in which the server pushes a host's newest
 * sample. A server is usually faster.
 */
const MIN_DETAIL_MS = 100;

/** The allowance for varying network delay. */
const JITTER_MS = 100;

/**
 * The distance between two samples beyond which a chart shows a gap.
 *
 * A detail message has only the newest sample. If a host samples about as often as the server
 * pushes, the samples that arrive can be a sample interval plus a push interval apart, although
 * nothing is wrong.
 */
export function gapMs(intervalMs: number, pushIntervalMs: number): number {
  return Math.max(
    GAP_DISTANCES * intervalMs,
    intervalMs + Math.max(pushIntervalMs, MIN_DETAIL_MS) + JITTER_MS,
  );
}

/**
 * Whether a host kept sampling between two samples that the dashboard received. A frozen or hidden
 * tab receives only some samples, but their sequence numbers show that the others exist.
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
   * Adds the host's newest sample. If it is older than the last one, the host's clock was set back,
   * and the later samples are dropped.
   *
   * `maxGapMs` is the result of `gapMs`. The sample counts as `after a gap` only if it is more than
   * twice that far from the previous sample.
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
