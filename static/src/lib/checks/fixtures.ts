/** Builds checks and uptime values for tests. */

import type { Check, CheckLocation, Times } from '../generated';

/** Builds a check. By default its locations are called `p1`, `p2` and so on, and pass. */
export function sampleCheck(locations: Partial<CheckLocation>[], more: Partial<Check> = {}): Check {
  return {
    name: 'shop',
    verdict: 'up',
    in_maintenance: false,
    places: locations.map((location, i) => ({ host: `p${i + 1}`, vote: 'up', ...location })),
    ...more,
  };
}

export function sampleTimes(some: Partial<Times>): Times {
  return { up_ms: 0, down_ms: 0, unknown_ms: 0, maintenance_ms: 0, ...some };
}
