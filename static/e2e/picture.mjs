/**
 * Takes the picture of the README from a simulated fleet: `npm run picture`, after `cargo build`. It
 * takes two minutes, until the charts of the table are full.
 */

import { fileURLToPath } from 'node:url';
import { launchBrowser } from './browser.mjs';
import { startAll } from './programs.mjs';

const PICTURE = fileURLToPath(new URL('../../docs/fleet.png', import.meta.url));

const HOSTS = 200;

/** A little longer than the charts of the table. */
const HISTORY_MS = 125_000;

const server = await startAll({ hosts: HOSTS, args: ['--add-host-command', 'resources host add'] });
const browser = await launchBrowser();
try {
  console.error(`${HOSTS} hosts are simulated; the picture follows in ${HISTORY_MS / 1_000} s`);
  const page = await browser.newPage({
    viewport: { width: 1280, height: 760 },
    colorScheme: 'light',
  });
  await page.goto(server.url);
  await page.getByRole('button', { name: 'Hide the first steps' }).click();
  await page.locator('[data-host] canvas').first().waitFor();
  await page.waitForTimeout(HISTORY_MS);
  await page.screenshot({ path: PICTURE });
  console.log(PICTURE);
} finally {
  await browser.close();
  await server.stop();
}
