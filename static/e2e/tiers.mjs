/**
 * Defines the two tiers of browser tests. `make test` runs each `journey`, and `make test-slow`
 * each `it`. So no test may depend on what a test of the other tier has left behind.
 */

import { it as register } from 'node:test';

/** The environment variable in which run.mjs names the tier. Without it, both tiers run. */
export const TIER_VARIABLE = 'E2E_TIER';

/**
 * For each tier, a pattern that matches the source of files with tests of that tier. A `job` of
 * actions.mjs has a test in each.
 */
export const TIERS = {
  journeys: /\bjourney\(|\bjob\(stage/,
  others: /\bit\(|\bjob\(stage/,
};

const inTier = (tier) => ((process.env[TIER_VARIABLE] ?? tier) === tier ? register : () => {});

/** Registers a test of the usual way through a view or a form, with a real hub. */
export const journey = inTier('journeys');

/**
 * Registers any other test that needs a browser: of layout, canvas, focus, printing, an outage, or
 * a less common way through a view.
 */
export const it = inTier('others');
