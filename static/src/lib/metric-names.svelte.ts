/** The names of the fleet's metrics, for suggestions. */

import type { FleetMetric } from './generated/FleetMetric';
import type { FleetMetrics } from './generated/FleetMetrics';
import { apiAddress, request } from './request';

/** The server looks at every host for an answer, so a typist must pause first. */
const PAUSE_MS = 150;

export class MetricNames {
  /** The last answer; the metric that most hosts have comes first. */
  found: readonly FleetMetric[] = $state.raw([]);

  /** Creates an effect that reads the metrics with `part` in their names, unless it is `undefined`. */
  constructor(part: () => string | undefined) {
    const text = $derived(part());
    $effect(() => {
      if (text === undefined) return;
      const address = apiAddress(`metrics?text=${encodeURIComponent(text)}`);
      const control = new AbortController();
      const timer = setTimeout(() => {
        request(address, { signal: control.signal }, fetch).then(
          (answer) => {
            this.found = (answer as FleetMetrics).metrics;
          },
          () => {
            // A name can still be typed in full.
          },
        );
      }, PAUSE_MS);
      return () => {
        clearTimeout(timer);
        control.abort();
      };
    });
  }
}
