/**
 * Runs the browser tests: `npm run e2e`, or `npm run e2e table map` for the files table.test.mjs
 * and map.test.mjs. `--tier=journeys` or `--tier=others` runs one tier of tiers.mjs.
 *
 * Several files run at the same time, because tests mostly wait. They share one browser, one
 * simulated fleet, and one broker with a virtual host for each file.
 */

import { setMaxListeners } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from 'node:test';
import { spec as SpecReporter } from 'node:test/reporters';
import { parseArgs } from 'node:util';
import { Broker } from './broker.mjs';
import { startBrowserServer } from './browser.mjs';
import { startAll } from './programs.mjs';
import { NAME } from './proxies.mjs';
import { share, SIMULATED } from './shared.mjs';
import { TIER_VARIABLE, TIERS } from './tiers.mjs';

const FILES_AT_A_TIME = Number(process.env.E2E_FILES_AT_A_TIME ?? 4);

const TIMEOUT_MS = 1_800_000;

/** These files take longest, so they start early. */
const SLOWEST = [
  'layout',
  'pipeline',
  'broker',
  'host-management',
  'history',
  'host',
  'thresholds',
];

const SUFFIX = '.test.mjs';

const FLEET_ARGS = [
  ...['--host', 'this-machine', '--no-observer'],
  // Some tests reach this server through the reverse proxies of deploy/.
  ...['--base-path', '/monitor', '--allowed-host', NAME, '--login', 'optional'],
  // Fewer updates leave more CPU to the tests.
  ...['--push-interval', '500ms'],
];

const all = readdirSync(import.meta.dirname)
  .filter((file) => file.endsWith(SUFFIX))
  .map((file) => file.slice(0, -SUFFIX.length));
const {
  positionals: wanted,
  values: { tier },
} = parseArgs({ allowPositionals: true, options: { tier: { type: 'string' } } });
if (tier !== undefined && !Object.hasOwn(TIERS, tier)) {
  console.error(`No tier is called ${tier}. There are ${Object.keys(TIERS).join(' and ')}.`);
  process.exit(2);
}
if (tier !== undefined) process.env[TIER_VARIABLE] = tier;
const unknown = wanted.filter((name) => !all.includes(name));
if (unknown.length > 0) {
  console.error(`No test file is called ${unknown.join(', ')}. There are ${all.join(', ')}.`);
  process.exit(2);
}
const fileOf = (name) => join(import.meta.dirname, name + SUFFIX);
const has = (sign) => (name) => sign.test(readFileSync(fileOf(name), 'utf8'));
const named = wanted.length === 0 ? all : all.filter((name) => wanted.includes(name));
const chosen = tier === undefined ? named : named.filter(has(TIERS[tier]));

// Broker and fleet are costly, so they run only for files that use them.
const withBroker = chosen.filter(has(/brokerUrl\(|observer\.mjs/));
const withFleet = chosen.filter(has(/fleetAddress\(/));
const unfinishedWithFleet = new Set(withFleet.map(fileOf));

const files = [...new Set([...withFleet, ...SLOWEST, ...chosen])]
  .filter((name) => chosen.includes(name))
  .map(fileOf);

const [browser, broker, fleet] = await Promise.all([
  startBrowserServer(),
  withBroker.length > 0 ? Broker.start({ virtualHosts: withBroker }) : undefined,
  withFleet.length > 0 ? startAll({ hosts: SIMULATED, args: FLEET_ARGS }) : undefined,
]);
share({ browser: browser.wsEndpoint(), broker: broker?.origin, fleet: fleet?.url });

// Each test file runs in a process of its own, which would otherwise outlive this one.
const end = new AbortController();
setMaxListeners(Infinity, end.signal);
process.on('exit', () => end.abort());

run({
  signal: end.signal,
  files,
  concurrency: FILES_AT_A_TIME,
  timeout: TIMEOUT_MS,
})
  .on('test:fail', () => {
    process.exitCode = 1;
  })
  .on('test:complete', ({ name }) => {
    if (unfinishedWithFleet.delete(name) && unfinishedWithFleet.size === 0) void fleet.stop();
  })
  .on('test:pass', ({ name, skip }) => {
    if (skip) console.log(`NOT TESTED: ${name}: ${skip}`);
  })
  .once('end', () => void Promise.all([browser.close(), broker?.stop(), fleet?.stop()]))
  .compose(new SpecReporter())
  .pipe(process.stdout);
