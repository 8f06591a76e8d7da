/** The names of the fleet's metrics, for suggestions. */

import type { FleetMetric, FleetMetrics } from './generated';
import { Loader } from './loader.svelte';

/** The server looks at every host for a response, so a typist must pause first. */
const PAUSE_MS = 150;

export class MetricNames {
  readonly #loader: Loader<FleetMetrics>;

  /** Reads the metrics with `part` in their names, unless it is `undefined`. Call it during setup. */
  constructor(part: () => string | undefined) {
    const path = (text?: string) =>
      text === undefined ? undefined : `metrics?text=${encodeURIComponent(text)}`;
    this.#loader = new Loader(() => path(part()), { pauseMs: PAUSE_MS });
  }

  /** The most common first. After a failure a name can still be typed in full. */
  get found(): readonly FleetMetric[] {
    return this.#loader.latest?.metrics ?? [];
  }
}
