/**
 * Takes the manual's screenshots from the demo fleet. `make screenshots` runs it; arguments limit
 * it to the screenshots with those names.
 */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { launchBrowser } from '../browser.mjs';
import { until } from '../programs.mjs';
import { startDemo } from './hub.mjs';

const IMAGES = join(import.meta.dirname, '../../../docs/images');
const QUALITY = 55;

/** A view counts as drawn after this time without requests. */
const QUIET_MS = 900;

/**
 * The number of alerts that the observer raises about the demo's incidents and its expiring
 * certificate.
 */
const ACTIVE_ALERTS = 6;

/**
 * The screenshots by name. `click` names the buttons, links or options to click. If they open a
 * dialog, the screenshot shows only the dialog. `shows` is a text to wait for.
 */
const SHOTS = {
  hosts: { path: '#/', width: 1280, height: 760 },
  'hosts-phone': { path: '#/', width: 390, height: 760 },
  map: { path: '#/map' },
  host: { path: '#/hosts/web-1?range=24h', shows: /Latest/, width: 1280, height: 760 },
  containers: { path: '#/items?kind=container' },
  drives: { path: '#/items?kind=smart' },
  checks: { path: '#/checks', height: 800 },
  check: { path: '#/checks/shop' },
  'add-check': { path: '#/checks', click: [/^Add check/] },
  'add-job': { path: '#/checks', click: [/^Add job/, /^Cron expression/], shows: /, 03:00/ },
  'add-host': { path: '#/', click: [/^Add host/], shows: /sudo sh/ },
  alerts: { path: '#/alerts', height: 600 },
  alert: { path: '#/alerts?show=history', click: [/^CPU/], height: 760 },
  threshold: { path: '#/hosts/db', click: [/^Options for CPU$/, /^Edit threshold/] },
  silence: { path: '#/alerts', click: [/^Add silence/] },
  notification: { path: '#/settings?tab=notifications', click: [/^Add (notification )?channel/] },
  users: { path: '#/settings?tab=people', height: 520 },
  'status-page': { path: 'status/', width: 800, height: 720 },
};

/**
 * Runs in the browser. Replaces the local addresses and time zone with those of a plausible hub.
 */
function replaceAddresses() {
  const replaced = (text) =>
    text
      .replace(/https:\/\/127\.0\.0\.1:\d+/g, 'https://hub.example.com:5670')
      .replace(/\d+(?=\/tcp \(installer)/g, '5670')
      .replace(/\b\d{5}(?=\/tcp)/g, '5671')
      .replace(/127\.0\.0\.1:\d+/g, 'hub.example.com:8888')
      .replace(/127\.0\.0\.1/g, 'hub.example.com');
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) texts.currentNode.data = replaced(texts.currentNode.data);
  for (const input of document.querySelectorAll('input'))
    if (input.value.startsWith('Etc/GMT')) input.value = 'Europe/Berlin';
}

/** Returns a function that waits until `page` is idle and has its data. Polling does not count. */
function watchRequests(page) {
  const [seen, pending] = [new Set(), new Set()];
  page.on('request', (request) => {
    if (!seen.has(request.url())) pending.add(request);
    seen.add(request.url());
  });
  for (const end of ['requestfinished', 'requestfailed'])
    page.on(end, (one) => pending.delete(one));
  return () =>
    until(async () => {
      const before = pending.size === 0 && seen.size;
      await page.waitForTimeout(QUIET_MS);
      // The timeout is for a page that draws nothing, where the callback may never come.
      await page.evaluate(
        (timeout) => new Promise((resolve) => requestIdleCallback(() => resolve(), { timeout })),
        QUIET_MS,
      );
      return before === seen.size;
    });
}

async function take(context, url, { path, click = [], shows, width = 1100, height = 640 }) {
  const page = await context.newPage();
  // A tall window keeps a dialog from scrolling.
  await page.setViewportSize({ width, height: click.length > 0 ? 1200 : height });
  const loaded = watchRequests(page);
  await page.goto(url + path);
  for (const name of click) {
    const [button, link, item, choice] = ['button', 'link', 'menuitem', 'radio'].map((role) =>
      page.getByRole(role, { name }),
    );
    await button.or(link).or(item).or(choice).first().click();
  }
  await page.mouse.move(0, 0);
  if (shows) await page.getByText(shows).first().waitFor();
  await loaded();
  // Hosts are marked as back-filling for some seconds after the demo has sent their history.
  await page.getByText('back-filling').first().waitFor({ state: 'detached' });
  await loaded();
  await page.evaluate(replaceAddresses);
  const dialog = page.getByRole('dialog');
  const box = (await dialog.count()) ? await dialog.boundingBox() : { x: 0, y: 0, width, height };

  // Playwright itself writes only PNG and JPEG.
  const session = await context.newCDPSession(page);
  const options = { format: 'webp', quality: QUALITY, clip: { ...box, scale: 1 } };
  const { data } = await session.send('Page.captureScreenshot', options);
  await page.close();
  return Buffer.from(data, 'base64');
}

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(SHOTS);
const unknown = names.find((name) => !Object.hasOwn(SHOTS, name));
if (unknown) throw new Error(`No screenshot "${unknown}". Use: ${Object.keys(SHOTS).join(' ')}`);

// Choose a time zone in which it is afternoon, when the fleet is busy.
const hoursBehind = ((new Date().getUTCHours() + 21) % 24) - 12;
process.env.TZ = `Etc/GMT${hoursBehind < 0 ? '' : '+'}${hoursBehind}`;

const dir = mkdtempSync(join(tmpdir(), 'resources-demo-'));
const hub = await startDemo({ dir });
const browser = await launchBrowser();
try {
  await until(async () => (await hub.api('GET', 'alerts')).alerts.length >= ACTIVE_ALERTS);
  const context = await browser.newContext({ locale: 'en-GB', timezoneId: process.env.TZ });
  // The default font of Linux servers is wider than any that users see, so use Inter (on Debian,
  // the package fonts-inter).
  await context.addInitScript(() =>
    addEventListener('DOMContentLoaded', () => {
      document.documentElement.style.fontFamily = 'Inter, system-ui';
    }),
  );
  await context.addInitScript(() => localStorage.setItem('resources.first-steps', 'hidden'));
  const [name, value] = hub.cookie.split('=');
  await context.addCookies([{ name, value, url: hub.url }]);
  mkdirSync(IMAGES, { recursive: true });
  for (const name of names) {
    try {
      const image = await take(context, hub.url, SHOTS[name]);
      writeFileSync(join(IMAGES, `${name}.webp`), image);
      console.log(`docs/images/${name}.webp: ${Math.round(image.length / 1000)} KB`);
    } catch (error) {
      console.error(`${name} was not taken; correct its entry in SHOTS. ${error.message}`);
      process.exitCode = 1;
    }
  }
} finally {
  await browser.close();
  await hub.stop();
  rmSync(dir, { recursive: true });
}
