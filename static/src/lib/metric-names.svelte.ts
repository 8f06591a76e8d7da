/** Loads the names of the fleet's metrics, to suggest them while the user types. */

import type { FleetMetric, FleetMetrics } from './generated';
import { Loader } from './loader.svelte';

/** Debounces typing, because the server scans every host for each request. */
const PAUSE_MS = 150;

export class MetricNames {
  readonly #loader: Loader<FleetMetrics>;

  /**
   * Loads the metrics whose names contain `part`, unless it is `undefined`. Call it during setup.
   */
  constructor(part: () => string | undefined) {
    const path = (text?: string) =>
      text === undefined ? undefined : `metrics?text=${encodeURIComponent(text)}`;
    this.#loader = new Loader(() => path(part()), { pauseMs: PAUSE_MS });
  }

  /**
   * The matches, the most common first. Errors are ignored: the user can still type the full name.
   */
  get found(): readonly FleetMetric[] {
    return this.#loader.latest?.metrics ?? [];
  }
}
