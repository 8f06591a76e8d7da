/** Recent CPU of one host, for its sparkline. */

import { CLOSEST_POINTS_MS, POINTS_KEPT } from '../generated/constants';

/**
 * The last points of one host in the order of time, at least two minutes. For a host that samples
 * often, points that are close together are dropped, or they would cover only a few seconds.
 */
export class CpuSeries {
  readonly #timesMs: number[] = [];
  readonly #percentages: number[] = [];

  get length(): number {
    return this.#timesMs.length;
  }

  /** Time of the newest point; `undefined` without one. */
  get newestMs(): number | undefined {
    return this.#timesMs.at(-1);
  }

  /** The newest percentage; `undefined` without one. */
  get newest(): number | undefined {
    return this.#percentages.at(-1);
  }

  /** Calls `use` with each point, the oldest first. */
  forEach(use: (timestampMs: number, percentage: number) => void): void {
    this.#timesMs.forEach((timeMs, i) => {
      use(timeMs, this.#percentages[i] ?? NaN);
    });
  }

  /**
   * Inserts a point in the order of time; mostly that is at the end. A point with the same time as
   * another replaces it, and one older than a full series is dropped.
   */
  insert(timestampMs: number, percentage: number): void {
    let index = this.#timesMs.length;
    while (index > 0 && (this.#timesMs[index - 1] ?? 0) >= timestampMs) index -= 1;
    if (this.#timesMs[index] === timestampMs) {
      this.#percentages[index] = percentage;
      return;
    }
    this.#timesMs.splice(index, 0, timestampMs);
    this.#percentages.splice(index, 0, percentage);
    // The new point is checked first: it stays only if it is needed.
    for (const one of [index, index + 1, index - 1]) this.#thin(one);
    if (this.#timesMs.length > POINTS_KEPT) {
      this.#timesMs.shift();
      this.#percentages.shift();
    }
  }

  /** Drops a point when its neighbours are close together. */
  #thin(index: number): void {
    const apartMs = (this.#timesMs[index + 1] ?? NaN) - (this.#timesMs[index - 1] ?? NaN);
    if (apartMs < CLOSEST_POINTS_MS) {
      this.#timesMs.splice(index, 1);
      this.#percentages.splice(index, 1);
    }
  }

  /** Drops all points after a time. */
  dropAfter(timestampMs: number): void {
    while ((this.newestMs ?? -Infinity) > timestampMs) {
      this.#timesMs.pop();
      this.#percentages.pop();
    }
  }
}

/**
 * Indices of values that a line would not show: those without a neighbour, and the last of each run
 * from `first` to `last` that `isTiny`.
 */
export function isolated(
  values: readonly (number | null | undefined)[],
  isTiny = (first: number, last: number) => first === last,
): number[] {
  const found: number[] = [];
  let first = 0;
  values.forEach((value, i) => {
    if (value == null) first = i + 1;
    else if (values[i + 1] == null && isTiny(first, i)) found.push(i);
  });
  return found;
}
