/**
 * Tests finding the processes that ran on a host at a past moment: by mouse, keyboard, touch and
 * URL.
 */

import assert from 'node:assert/strict';
import { before, describe } from 'node:test';
import { Publisher } from './bus.mjs';
import { chooseRange, hasHistory, rangeButton } from './charts.mjs';
import { brokerUrl, it, startAll, until, useStage } from './harness.mjs';
import { measureOf, stillMeasures } from './hosts.mjs';

const HOST = 'db-1';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

/** The browser is in a zone where it is about noon, so 03:00 is well inside the last 24 hours. */
const THIS_HOUR_MS = Math.floor(Date.now() / HOUR_MS) * HOUR_MS;
const HOURS_BEHIND_UTC = new Date(THIS_HOUR_MS).getUTCHours() - 12;
const timezoneId = `Etc/GMT${HOURS_BEHIND_UTC < 0 ? '' : '+'}${HOURS_BEHIND_UTC}`;
const THREE_MS = THIS_HOUR_MS - 9 * HOUR_MS;

const LAST_WEEK_MS = THIS_HOUR_MS - 10 * DAY_MS;

/** Samples in which the process `name` runs: one at `atMs`, and `count` before and after it. */
const running = (name, atMs, stepMs, count) =>
  Array.from({ length: 2 * count + 1 }, (_, i) => [
    HOST,
    measureOf(HOST, {
      timestamp_ms: atMs + (i - count) * stepMs,
      cpu_percentage: 88,
      processes: [{ pid: 77, name, cpu_percentage: 80, memory_bytes: 2 ** 28 }],
    }),
  ]);

describe('a past moment of a host', () => {
  const stage = useStage({ sharesPage: true });
  let server;

  before(async () => {
    const url = brokerUrl('moments');
    server = stage.keep(await startAll({ brokerUrl: url, args: ['--host', 'this-machine'] }));
    const publisher = stage.keep(await Publisher.connect(url));
    await publisher.measures(stillMeasures([HOST, 'web-1']));
    const past = [
      ...running('pg_dump', THREE_MS, 5 * MINUTE_MS, 3),
      ...running('logrotate', THREE_MS + HOUR_MS, 5 * MINUTE_MS, 3),
      ...running('vacuum', LAST_WEEK_MS, HOUR_MS, 8),
    ];
    await publisher.measures(past);
    const stored = async (atMs) => {
      const range = `from=${atMs - DAY_MS}&to=${atMs + 8.5 * HOUR_MS}`;
      const response = await fetch(`${server.url}api/v1/hosts/${HOST}/processes?${range}`);
      return response.ok ? (await response.json()).samples.length : 0;
    };
    await until(
      async () => (await stored(THREE_MS)) + (await stored(LAST_WEEK_MS)) === past.length,
    );
  });

  const open = (query) => stage.page.goto(`${server.url}#/hosts/${HOST}?${query}`);
  const plot = (id) => stage.page.locator(`[data-chart="${id}"] [data-plot]`);
  const pinnedMs = () => new URLSearchParams(stage.page.url().split('?')[1]).get('at');
  const pinned = () => stage.page.locator('[data-pinned]');

  /** Waits until an element is in the window, and nothing covers its middle. */
  const isInSight = (locator) =>
    until(() =>
      locator.evaluate((element) => {
        const { x, y, width, height } = element.getBoundingClientRect();
        return element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
      }),
    );
  const shows = (name) => isInSight(pinned().getByRole('rowheader', { name }));

  /** Returns a chart's plot area, and the position of `atMs` in it. */
  async function positionOf(id, atMs) {
    const area = plot(id).locator('.u-over');
    const { width } = await area.boundingBox();
    const [fromMs, toMs] = await Promise.all(
      ['min', 'max'].map(async (end) => Number(await plot(id).getAttribute(`aria-value${end}`))),
    );
    return { area, position: { x: (width * (atMs - fromMs)) / (toMs - fromMs), y: 60 } };
  }

  async function clickAt(id, atMs) {
    const { area, position } = await positionOf(id, atMs);
    await area.click({ position });
  }

  /**
   * Starts at the table of hosts, and finds what ran at 03:00 last night. `actionsOn` returns the
   * user's actions, of which there may be at most four.
   */
  async function job(actionsOn) {
    const page = await stage.useNewPage({ timezoneId });
    await page.goto(server.url);
    await page.locator(`[data-host="${HOST}"]`).waitFor();
    const actions = actionsOn(page);
    assert.ok(actions.length <= 4, `${actions.length} actions`);
    for (const act of actions) await act();
    await shows('pg_dump');
  }

  it('shows what ran at 03:00 last night in four clicks', async () => {
    await job((page) => [
      () => page.getByRole('link', { name: HOST, exact: true }).click(),
      () => rangeButton(page).click(),
      () => page.getByRole('button', { name: '24 h', exact: true }).click(),
      () => clickAt('cpu', THREE_MS),
    ]);
    await stage.isAccessible('host-pinned');
  });

  it('shows what ran at 03:00 last night in three actions of the keyboard', async () => {
    await job((page) => [
      () => page.keyboard.press('/'),
      () => page.keyboard.type(`${HOST}\n`),
      async () => {
        await rangeButton(page).waitFor();
        await page.keyboard.type('03:00\n');
      },
    ]);
    await until(() => pinnedMs() === String(THREE_MS));
  });

  it('is pinned in any chart of a long range, and stays through a reload', async () => {
    const { page } = stage;
    await open('range=30d&tab=other');
    await clickAt('temperatures-0', LAST_WEEK_MS);
    await shows('vacuum');
    await until(() => pinnedMs() !== null);
    await page.reload();
    await shows('vacuum');
    await page.getByRole('button', { name: 'Back to now' }).click();
    await pinned().waitFor({ state: 'detached' });
    await until(() => pinnedMs() === null);
  });

  it('is pinned with Enter, and left with Escape or for a range without it', async () => {
    const { page } = stage;
    await open('range=24h');
    await hasHistory(page, 'cpu');
    await plot('cpu').press('Home');
    await page.keyboard.press('Enter');
    await shows('pg_dump');
    await page.keyboard.press('Escape');
    await pinned().waitFor({ state: 'detached' });
    await clickAt('cpu', THREE_MS + HOUR_MS);
    await shows('logrotate');
    await clickAt('memory', THREE_MS);
    await shows('pg_dump');
    await isInSight(plot('memory'));
    await chooseRange(page, '1 h');
    await pinned().waitFor({ state: 'detached' });
  });

  it('is opened by an address, with the chart of its resource in sight', async () => {
    for (const width of [1280, 390]) {
      await stage.useNewPage({ width });
      await open(
        `from=${THREE_MS - HOUR_MS}&to=${THREE_MS + HOUR_MS}&at=${THREE_MS}&resource=disk:/`,
      );
      await shows('pg_dump');
      await isInSight(plot('disks-0'));
    }
    await stage.picture('host-pinned-phone');
  });

  it('follows a finger, which still scrolls the page', async () => {
    const page = await stage.useNewPage({
      width: 390,
      height: 844,
      hasTouch: true,
      isMobile: true,
    });
    await open(`from=${THREE_MS - HOUR_MS}&to=${THREE_MS + 2 * HOUR_MS}`);
    const chart = page.locator('[data-chart="cpu"]');
    await hasHistory(page, 'cpu');
    const screen = await page.context().newCDPSession(page);
    const touch = (type, ...touchPoints) =>
      screen.send('Input.dispatchTouchEvent', { type, touchPoints });
    const pointAt = async (atMs) => {
      await plot('cpu').evaluate((element) => element.scrollIntoView({ block: 'center' }));
      const { area, position } = await positionOf('cpu', atMs);
      const { x, y } = await area.boundingBox();
      return { x: x + position.x, y: y + position.y };
    };
    const slide = async (from, right, down) => {
      await touch('touchStart', from);
      for (const share of [0.25, 0.5, 0.75, 1]) {
        await touch('touchMove', { x: from.x + share * right, y: from.y + share * down });
      }
    };

    const [three, four] = [await pointAt(THREE_MS), await pointAt(THREE_MS + HOUR_MS)];
    await slide(three, four.x - three.x, 0);
    await chart.getByRole('columnheader', { name: 'At cursor' }).waitFor();
    await touch('touchEnd');
    await shows('logrotate');
    await isInSight(plot('cpu'));

    const { area, position } = await positionOf('cpu', THREE_MS);
    await area.tap({ position });
    await shows('pg_dump');

    const start = await pointAt(THREE_MS + HOUR_MS);
    const scrolled = () => page.evaluate(() => scrollY);
    const before = await scrolled();
    await slide(start, 0, -160);
    await touch('touchEnd');
    await until(async () => (await scrolled()) > before + 50);
    await shows('pg_dump');
  });
});
