/**
 * The two tiers of browser tests. `make test` runs each `journey`, and `make test-slow` each `it`. So no
 * test may need what one of the other tier has left behind.
 */

import { it as register } from 'node:test';

/** Set by run.mjs. Without it, both tiers run. */
export const TIER_VARIABLE = 'E2E_TIER';

/** What the source of a file has if it has tests of a tier. A `job` of actions.mjs has one of each. */
export const TIERS = {
  journeys: /\bjourney\(|\bjob\(stage/,
  others: /\bit\(|\bjob\(stage/,
};

const inTier = (tier) => ((process.env[TIER_VARIABLE] ?? tier) === tier ? register : () => {});

/** The usual way through a view or a form, with a real hub. */
export const journey = inTier('journeys');

/** Any other test that needs a browser: layout, canvas, focus, paper, an outage, or a rarer way. */
export const it = inTier('others');
