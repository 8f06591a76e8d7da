/** The browser that the tests drive: an installed one, since none is downloaded. */

import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import { chromium } from 'playwright-core';

/**
 * Playwright disables the first two, and this option replaces its list. The others start processes
 * with every window, which takes more time than most tests.
 */
const DISABLED_FEATURES = [
  'HttpsUpgrades',
  'HttpsFirstBalancedModeAutoEnable',
  'SpareRendererForSitePerProcess',
  'WebUIOmniboxPopup',
  'WebUIOmniboxAimPopup',
];

/** Flags that keep the browser to the page it is given. The name is that of the proxies in deploy/. */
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

/** The first one draws no window around the page, and takes less than half the CPU to open one. */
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

/** Starts a browser without a window. The caller closes it. `flags` override the usual ones. */
export const launchBrowser = (...flags) =>
  chromium.launch({ ...options(), args: [...ARGUMENTS, ...flags] });

/** Starts a browser that several processes can use, with `connectBrowser` and its `wsEndpoint()`. */
export const startBrowserServer = () => chromium.launchServer(options());

/** Closing it closes the pages of this process; the browser goes on. */
export const connectBrowser = (endpoint) => chromium.connect(endpoint);
