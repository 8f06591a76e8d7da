/**
 * Passes the addresses of the shared browser, broker and fleet from run.mjs to the test files, in
 * an environment variable.
 */

const VARIABLE = 'E2E_SHARED';

/**
 * The number of simulated hosts in the shared fleet. With so many, the map's cells are too small
 * for text.
 */
export const SIMULATED = 120;

/** The number of all hosts in the shared fleet, including the one that runs the tests. */
export const HOSTS = SIMULATED + 1;

export function share(addresses) {
  process.env[VARIABLE] = JSON.stringify(addresses);
}

function address(name) {
  const addresses = process.env[VARIABLE];
  if (addresses === undefined) {
    throw new Error(
      'Start the tests with "npm run e2e", or some files with "npm run e2e table map".',
    );
  }
  return JSON.parse(addresses)[name];
}

/** Where Playwright connects to the browser. */
export const browserAddress = () => address('browser');

/** The dashboard of the shared fleet. Tests may view it, but must not change or stop its server. */
export const fleetAddress = () => address('fleet');

/** The broker, at a virtual host that belongs to one test file: see `virtualHosts` in run.mjs. */
export const brokerUrl = (virtualHost) => `${address('broker')}/${virtualHost}`;
