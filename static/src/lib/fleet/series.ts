/** Keeps a host's recent CPU values for its sparkline. */

import { CLOSEST_POINTS_MS, POINTS_KEPT } from '../generated/constants';

/**
 * The latest points of one host, sorted by time and covering at least two minutes. Points that are
 * close together are dropped, or a host that samples often would cover only a few seconds.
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
   * Inserts a point in time order, which usually means at the end. It replaces a point with the
   * same time. If the series is full, the oldest point is dropped, even if that is the new one.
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
    // Check the new point first, so that it is dropped rather than a neighbour.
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
 * The indices of the values that need a dot, because a line would not show them. The values are
 * split into runs at the gaps. Each run for which `isTiny` is true gets a dot at its last index. By
 * default, a run is tiny if it has only one value.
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
