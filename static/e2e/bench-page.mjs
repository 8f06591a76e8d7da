/**
 * Measures the dashboard of a running server, such as `resources up --simulate-hosts 1000`, and
 * prints the results as JSON.
 *
 * npm run bench:page paint URL     time until the hosts are painted, with an empty cache
 * npm run bench:page watch URL     load of the main thread while values change
 * npm run bench:page memory URL    JavaScript heap while values change
 * npm run bench:page pixels URL -- --prefix NAME     when values of the hosts NAME… were painted
 *
 * URL may name a view: http://localhost:8888/#/map. Options follow `--`: `--seconds` is how long to
 * measure, `--traced` how many seconds to record every task, and `--rounds` how often to load the
 * dashboard.
 */

import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { firstViewBytes } from '../script-size.js';
import { launchBrowser } from './browser.mjs';
import { Debugger, round } from './debugger.mjs';

const DIST = join(import.meta.dirname, '../dist');

const VIEWPORT = { width: 1280, height: 800 };

/** After this time, the first batches are applied and the JavaScript is compiled. */
const SETTLE_MS = 10_000;

/** Time between two readings of memory. */
const HEAP_EVERY_MS = 30_000;

/** Time between two readings of the updates per second. */
const RATE_EVERY_MS = 5_000;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seconds: { type: 'string', default: '60' },
    traced: { type: 'string', default: '60' },
    rounds: { type: 'string', default: '5' },
    prefix: { type: 'string', default: '' },
  },
});
const [what, url] = positionals;
const measures = { paint, watch, memory, pixels };
if (!Object.hasOwn(measures, what ?? '') || url === undefined) {
  console.error('usage: bench-page.mjs paint|watch|memory|pixels URL [--seconds 60] …');
  process.exit(2);
}

const problems = [];
const browser = await launchBrowser();
try {
  const measured = await measures[what](Number(values.seconds));
  console.log(JSON.stringify({ ...measured, problems }));
  if (problems.length > 0) process.exitCode = 1;
} finally {
  await browser.close();
}

/** Opens a page with an empty cache, and records its errors and warnings. */
async function newPage() {
  const context = await browser.newContext({ viewport: VIEWPORT });
  const page = await context.newPage();
  page.on('console', (message) => {
    if (['error', 'warning'].includes(message.type())) problems.push(message.text());
  });
  page.on('pageerror', (error) => problems.push(String(error)));
  return page;
}

/**
 * Measures the time from the start of the navigation to the first frame with hosts, and to the
 * frame with all hosts that fit the window. Tracing slows the browser, so tasks are recorded in a
 * separate load.
 */
async function paint() {
  const rounds = [];
  for (let i = 0; i < Number(values.rounds); i += 1) {
    const plain = await newPage();
    const times = await openFleet(plain);
    await plain.context().close();
    const page = await newPage();
    const tools = await Debugger.attach(browser, page);
    const stopTrace = await tools.traceTasks();
    await openFleet(page);
    rounds.push({ ...times, ...(await stopTrace()) });
    await page.context().close();
  }
  return { rounds, script_bytes: await firstViewBytes(DIST) };
}

/**
 * Opens the dashboard, and returns the times at which the first and the last visible host were
 * painted.
 */
async function openFleet(page) {
  await page.addInitScript(recordPaints, '');
  await page.goto(url);
  await page.waitForFunction(() => globalThis.__paints.length > 0);
  await page.waitForTimeout(SETTLE_MS / 2);
  const [first, last] = await page.evaluate(() => {
    const capacity = [...document.querySelectorAll('[data-host]')].filter((row) => {
      const { top, bottom } = row.getBoundingClientRect();
      return bottom > 0 && top < globalThis.innerHeight;
    });
    const seen = new Map();
    for (const { host, atMs } of globalThis.__paints) if (!seen.has(host)) seen.set(host, atMs);
    const times = [...seen.values()];
    return [times[0], times[capacity.length - 1]];
  });
  return { first_paint_ms: round(first), full_paint_ms: round(last) };
}

/** Opens the dashboard, and waits until it has settled. */
async function settledPage() {
  const page = await newPage();
  const tools = await Debugger.attach(browser, page);
  await page.addInitScript(countUpdates);
  await page.goto(url);
  await page.waitForSelector('[data-host], canvas');
  await page.waitForTimeout(SETTLE_MS);
  await updatesPerSecond(page);
  return { page, tools };
}

/** Measures how busy the main thread is. */
async function watch(seconds) {
  const { page, tools } = await settledPage();
  const stopTrace = await tools.traceTasks();
  await page.waitForTimeout(Number(values.traced) * 1_000);
  const tasks = await stopTrace();

  // Tracing slows the browser, so the load is measured without it.
  const [begunMs, before] = [performance.now(), await tools.mainThreadSeconds()];
  const rates = [];
  while (performance.now() - begunMs < seconds * 1_000) {
    await page.waitForTimeout(RATE_EVERY_MS);
    rates.push(await updatesPerSecond(page));
  }
  const busySeconds = (await tools.mainThreadSeconds()) - before;
  return {
    ...tasks,
    updates_per_second: Math.round(mean(rates)),
    busy_share: round(busySeconds / ((performance.now() - begunMs) / 1_000), 3),
  };
}

/** Reads the size of the heap at regular intervals, to show whether it grows. */
async function memory(seconds) {
  const { page, tools } = await settledPage();
  const heap = [await tools.heapMegabytes()];
  const rates = [];
  const begunMs = performance.now();
  for (let leftMs = seconds * 1_000; leftMs > 0;) {
    await page.waitForTimeout(Math.min(HEAP_EVERY_MS, leftMs));
    rates.push(await updatesPerSecond(page));
    heap.push(await tools.heapMegabytes());
    leftMs = seconds * 1_000 - (performance.now() - begunMs);
  }
  return {
    updates_per_second: Math.round(mean(rates)),
    page_heap_mb: heap.map((at) => at.page),
    worker_heap_mb: heap.map((at) => at.worker),
  };
}

function mean(numbers) {
  return numbers.reduce((a, b) => a + b) / numbers.length;
}

/**
 * The rate of updates since the last call. It is reported because an idle dashboard proves nothing
 * if it gets no updates.
 */
function updatesPerSecond(page) {
  return page.evaluate(() => globalThis.__updatesPerSecond());
}

/** Runs in the browser before the first script. Counts the samples that the worker hands over. */
function countUpdates() {
  let [count, sinceMs] = [0, performance.now()];
  globalThis.Worker = class extends globalThis.Worker {
    constructor(...address) {
      super(...address);
      this.addEventListener('message', ({ data }) => (count += data.batch?.arrived ?? 0));
    }
  };
  globalThis.__updatesPerSecond = () => {
    const rate = (count * 1_000) / (performance.now() - sinceMs);
    [count, sinceMs] = [0, performance.now()];
    return rate;
  };
}

/** Records when each value of each host was painted, as Unix time. */
async function pixels(seconds) {
  const page = await newPage();
  await page.addInitScript(recordPaints, values.prefix);
  await page.goto(url);
  await page.waitForFunction(() => globalThis.__paints.length > 0);
  await page.waitForTimeout(SETTLE_MS);
  const begunMs = Date.now();
  await page.waitForTimeout(seconds * 1_000);
  const paints = await page.evaluate(() => globalThis.__paints);
  const counted = paints.filter(({ paintedMs }) => paintedMs >= begunMs);
  return {
    paints: counted.map(({ host, figure, paintedMs }) => ({
      host,
      figure,
      painted_ms: paintedMs,
    })),
  };
}

/**
 * Runs in the browser before the first script. For each new CPU value of a host whose name begins
 * with `prefix`, it records when the value was painted.
 */
function recordPaints(prefix) {
  const paints = [];
  const shown = new Map();
  globalThis.__paints = paints;
  // A message that is posted during a frame arrives once that frame is on its way to the screen.
  const { port1, port2 } = new MessageChannel();
  port1.onmessage = ({ data }) => {
    const [atMs, paintedMs] = [performance.now(), Date.now()];
    for (const figure of data) paints.push({ ...figure, atMs, paintedMs });
  };
  const observer = new MutationObserver(() => {
    const changed = [];
    for (const row of document.querySelectorAll('[data-host]')) {
      const host = row.getAttribute('data-host');
      const figure = row.querySelector('[data-cell="cpu"] .figure')?.textContent;
      if (!host.startsWith(prefix) || figure === undefined || shown.get(host) === figure) continue;
      shown.set(host, figure);
      changed.push({ host, figure });
    }
    if (changed.length > 0) requestAnimationFrame(() => port2.postMessage(changed));
  });
  observer.observe(document, { childList: true, subtree: true, characterData: true });
}
