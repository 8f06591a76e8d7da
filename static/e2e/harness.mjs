/**
 * Provides the `Stage` that every browser test uses. A stage has a page in the shared browser,
 * whose errors fail the test, and stops programs when the test or its file ends.
 *
 * screenshots/ gets a picture of the end of each failed test. With E2E_PICTURES=1 it also gets one
 * of every view that the tests open.
 */

import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { after, afterEach, before, beforeEach } from 'node:test';
import { graveFindings } from './axe.mjs';
import { connectBrowser } from './browser.mjs';
import { PATIENCE_MS, until } from './programs.mjs';
import { browserAddress } from './shared.mjs';

export * from './programs.mjs';
export * from './shared.mjs';
export * from './tiers.mjs';

const SCREENSHOTS = join(import.meta.dirname, 'screenshots');

const SCREEN = { width: 1280, height: 800 };

const TAKES_PICTURES = process.env.E2E_PICTURES === '1';

/** Makes every page this many times slower, to find tests that depend on speed: E2E_SLOWDOWN=4. */
const SLOWDOWN = Number(process.env.E2E_SLOWDOWN ?? 1);

/** What a browser logs when it cannot reach a server. */
export const UNREACHABLE = /ERR_|WebSocket connection to .* failed|NetworkError/;

/**
 * What the dashboard may request at the wrong moment. It learns of a new host before history does,
 * and of a status page's new link or removal after the server does.
 */
const MAY_BE_MISSING = /\/series|\/status\.json$/;

export class Stage {
  browser;
  page;
  /** The errors that pages have reported. Any of them fails the test. */
  problems = [];
  /** Errors that the test causes on purpose. */
  #expected = [];
  #untilFileEnds = [];
  #untilTestEnds = [];
  #sharesPage;
  /** The page that the tests share with `sharesPage`. */
  #sharedPage;

  constructor({ sharesPage }) {
    this.#sharesPage = sharesPage;
  }

  /** Stops `program` after the last test of the file. */
  keep(program) {
    this.#untilFileEnds.push(program);
    return program;
  }

  /** Stops `program` after this test. */
  use(program) {
    this.#untilTestEnds.push(program);
    return program;
  }

  async open() {
    mkdirSync(SCREENSHOTS, { recursive: true });
    this.browser = await connectBrowser(browserAddress());
  }

  async close() {
    await this.browser?.close();
    await stopAll(this.#untilFileEnds);
  }

  async begin() {
    this.problems = [];
    this.#expected = [];
    if (this.#sharesPage) this.#sharedPage ??= await this.newPage();
    this.page = this.#sharedPage ?? (await this.newPage());
  }

  async end({ name, passed }) {
    try {
      if (!passed && !this.page.isClosed()) await this.#screenshot(`failed/${fileName(name)}`);
      assert.ok(this.problems.length === 0, `the page reported: ${this.problems.join('; ')}`);
    } finally {
      const isKept = this.page === this.#sharedPage && passed;
      await (isKept ? leaveView(this.page) : this.#closePage()).finally(() =>
        stopAll(this.#untilTestEnds),
      );
    }
  }

  async #closePage() {
    if (this.page === this.#sharedPage) this.#sharedPage = undefined;
    await this.page.context().close();
  }

  /** Allows errors that match, for the rest of this test. */
  expect(pattern) {
    this.#expected.push(pattern);
  }

  /** Replaces the page of this test by a new one, which may have other options. */
  async useNewPage(options) {
    if (this.page !== this.#sharedPage) await this.#closePage();
    this.page = await this.newPage(options);
    return this.page;
  }

  /**
   * Opens a page in a new context, without cookies or cache. `others` are options of Playwright's
   * context. The caller closes the page.
   */
  async newPage({
    width = SCREEN.width,
    height = SCREEN.height,
    theme = 'light',
    firstSteps = false,
    ...others
  } = {}) {
    const context = await this.browser.newContext({
      viewport: { width, height },
      colorScheme: theme,
      reducedMotion: 'no-preference',
      ...others,
    });
    const page = await context.newPage();
    page.setDefaultTimeout(PATIENCE_MS);
    if (SLOWDOWN > 1) {
      const session = await context.newCDPSession(page);
      await session.send('Emulation.setCPUThrottlingRate', { rate: SLOWDOWN });
    }
    page.on('console', (message) => {
      if (!['error', 'warning'].includes(message.type())) return;
      if (this.#expected.some((pattern) => pattern.test(message.text()))) return;
      if (/status of 404/.test(message.text()) && MAY_BE_MISSING.test(message.location().url))
        return;
      this.problems.push(`console: ${message.text()}`);
    });
    page.on('pageerror', (error) => this.problems.push(`uncaught: ${error}`));
    await page.exposeFunction('__violated', (what) => this.problems.push(`policy: ${what}`));
    await page.addInitScript(() => {
      document.addEventListener('securitypolicyviolation', (event) => {
        globalThis.__violated(`${event.violatedDirective} ${event.blockedURI}`);
      });
    });
    if (!firstSteps) await context.addInitScript(hideFirstSteps);
    return page;
  }

  /** Saves a screenshot if E2E_PICTURES=1 is set. */
  async picture(name, { page = this.page, fullPage = false } = {}) {
    if (TAKES_PICTURES) await this.#screenshot(name, page, fullPage);
  }

  /**
   * Asserts that the screen has no serious accessibility violations. This takes a second of CPU, so
   * call it once for each view and dialog, and in both themes only where colours have a meaning.
   */
  async isAccessible(name, { inBothThemes = false } = {}) {
    await this.picture(name);
    assert.deepEqual(await graveFindings(this.page, inBothThemes), [], name);
  }

  /** Waits until the result of `read`, which runs in the browser with `argument`, changes. */
  async changes(read, argument) {
    const before = await this.page.evaluate(read, argument);
    await until(async () => (await this.page.evaluate(read, argument)) !== before);
  }

  async #screenshot(name, page = this.page, fullPage = false) {
    await page.screenshot({ path: `${SCREENSHOTS}/${name}.png`, fullPage });
  }
}

/**
 * Resets a shared page after a test. It switches to an empty view, so that the next test's view is
 * created anew.
 */
async function leaveView(page) {
  await page.mouse.move(0, 0);
  await page.setViewportSize(SCREEN);
  await page.emulateMedia({ colorScheme: 'light' });
  if (page.url() === 'about:blank') return;
  await page.evaluate(() => (location.hash = '#/compare'));
  await page.locator('[data-view=compare] input').waitFor();
  await page.evaluate(() => scrollTo(0, 0));
}

/**
 * Runs in the browser. Hides the first steps, which would otherwise appear above the hosts in every
 * test.
 */
function hideFirstSteps() {
  try {
    localStorage.setItem('resources.first-steps', 'hidden');
  } catch {
    // A blank page has no storage.
  }
}

async function stopAll(programs) {
  await Promise.all(programs.splice(0).map((program) => program.stop()));
}

const fileName = (text) => text.replaceAll(/[^a-zA-Z0-9]+/g, '-').toLowerCase();

/**
 * Returns a stage for the tests of this `describe`, with a new page for each test. With
 * `sharesPage` the tests share one page, and `goto` only changes its hash. That suits tests that
 * only read. A test that adds a route, a script or a stored preference must call `useNewPage`.
 */
export function useStage({ sharesPage = false } = {}) {
  const stage = new Stage({ sharesPage });
  before(() => stage.open());
  after(() => stage.close());
  beforeEach(() => stage.begin());
  afterEach((test) => stage.end(test));
  return stage;
}

/** The horizontal overflow of the page, in pixels. */
export const overflow = (page) =>
  page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);

/** Resizes the window, and waits for the frames in which scripts adapt the layout. */
export async function resize(page, width, height) {
  await page.setViewportSize({ width, height });
  await page.evaluate(async () => {
    for (let frame = 0; frame < 4; frame += 1) await new Promise(requestAnimationFrame);
  });
}
