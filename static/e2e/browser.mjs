/** Finds and starts the Chromium that the tests drive. It must be installed; none is downloaded. */

import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import { chromium } from 'playwright-core';

/**
 * Playwright disables the first two features itself, but our flag replaces its list. The others
 * start processes for every window, which takes longer than most tests.
 */
const DISABLED_FEATURES = [
  'HttpsUpgrades',
  'HttpsFirstBalancedModeAutoEnable',
  'SpareRendererForSitePerProcess',
  'WebUIOmniboxPopup',
  'WebUIOmniboxAimPopup',
];

/**
 * Flags that keep the browser from contacting anything but the page under test. The mapped name is
 * the one in the reverse proxy configurations in deploy/.
 */
const ARGUMENTS = [
  `--disable-features=${DISABLED_FEATURES}`,
  '--host-resolver-rules=MAP dashboard.example.com 127.0.0.1',
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

/**
 * In order of preference. The headless shell has no window around the page, and opens a page with
 * less than half the CPU.
 */
const BROWSERS = ['chromium-headless-shell', 'chromium', 'chromium-browser'];

const options = () => ({ executablePath: browserPath(), headless: true, args: ARGUMENTS });

function browserPath() {
  if (process.env.CHROMIUM) return process.env.CHROMIUM;
  const dirs = ['/usr/bin', ...(process.env.PATH ?? '').split(delimiter)];
  const paths = BROWSERS.flatMap((name) => dirs.map((dir) => join(dir, name)));
  const found = paths.find(isExecutable);
  if (found) return found;
  throw new Error(
    'No browser found. Install Chromium (Debian: apt install chromium), or set CHROMIUM to the ' +
      'path of a Chromium or Chrome.',
  );
}

function isExecutable(path) {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** Starts a headless browser, which the caller must close. `flags` override the default flags. */
export const launchBrowser = (...flags) =>
  chromium.launch({ ...options(), args: [...ARGUMENTS, ...flags] });

/**
 * Starts a browser that several processes can use, with `connectBrowser` and its `wsEndpoint()`.
 */
export const startBrowserServer = () => chromium.launchServer(options());

/** Connects to a shared browser. Closing the connection closes only this process's pages. */
export const connectBrowser = (endpoint) => chromium.connect(endpoint);
