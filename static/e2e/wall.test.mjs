/**
 * Tests the wall display: its layout, the order of its tiles, and its warning when values are not
 * live.
 */

import assert from 'node:assert/strict';
import { before, beforeEach, describe } from 'node:test';
import { Publisher } from './bus.mjs';
import { FaultProxy } from './fault-proxy.mjs';
import { brokerUrl, fleetAddress, it, journey, UNREACHABLE, until, useStage } from './harness.mjs';
import { hostNames, measureOf } from './hosts.mjs';
import { WAYS } from './menu.mjs';
import { alertsOf, startObserved } from './observer.mjs';

const WALL = { width: 2560, height: 1440 };
const HOSTS = hostNames(200);

/** Sorted by name, these two hosts would be far beyond the tiles that fit on the screen. */
const [BUSY, ALERTED] = [HOSTS[194], HOSTS[190]];

describe('the wall display', () => {
  const stage = useStage({ sharesPage: true });
  let server;
  let observer;
  let page;

  before(async () => {
    ({ server, observer } = await startObserved(
      stage,
      'wall',
      HOSTS.filter((host) => host !== BUSY),
    ));
    const publisher = stage.keep(await Publisher.connect(brokerUrl('wall')));
    const busy = { interval_ms: 3_600_000, cpu_percentage: 97 };
    await publisher.measures([[BUSY, measureOf(BUSY, busy)]]);
  });

  beforeEach(() => {
    page = stage.page;
  });

  /**
   * Opens the wall. The default filter leaves out the host that runs the tests, whose values
   * the tests cannot know.
   */
  const open = (filter = 'example.com') => page.goto(`${server.url}#/wall?q=${filter}`);
  const tiles = () => page.locator('[data-live] [data-host]');
  const tileNames = () => tiles().evaluateAll((all) => all.map((tile) => tile.dataset.host));

  /** Whether the tiles reach the right and the lower edge, and nothing is beyond the window. */
  const isFilled = () =>
    tiles().evaluateAll((all) => {
      const boxes = all.map((tile) => tile.getBoundingClientRect());
      const reaches = (edge, size) => {
        const furthest = Math.max(...boxes.map((box) => box[edge]));
        return furthest > 0.97 * size && furthest <= size;
      };
      const { innerWidth, innerHeight } = globalThis;
      const { scrollWidth, scrollHeight } = document.documentElement;
      const fits = scrollWidth <= innerWidth && scrollHeight <= innerHeight;
      return fits && reaches('right', innerWidth) && reaches('bottom', innerHeight);
    });

  it('fills the screen with one host, or with as many as can be read', async () => {
    await observer.reset([]);
    await page.setViewportSize(WALL);
    for (const [filter, count] of [
      [BUSY, 1],
      ['label:place=fra', 40],
      ['example.com', 64],
    ]) {
      await open(filter);
      await until(async () => (await tiles().count()) === count && (await isFilled()));
      const value = tiles().locator('b').first();
      assert.ok((await value.evaluate((one) => parseFloat(getComputedStyle(one).fontSize))) > 24);
    }
    await page.getByText('the worst 64 shown').waitFor();
    assert.equal(await page.getByRole('navigation').count(), 0);
  });

  journey('has alerted hosts first, includes busy ones, and names the alerts', async () => {
    await observer.reset(alertsOf([ALERTED]));
    await open();
    await until(async () => (await tileNames())[0] === ALERTED);
    const busy = page.locator(`[data-host="${BUSY}"][data-status="ok"]`);
    for (const text of ['97%', 'High']) await busy.getByText(text).waitFor();
    await page
      .locator('[data-alert]')
      .getByText(/for \d+\smin\s+· as of/)
      .waitFor();
    await page.locator('[data-alert]').getByText('CPU at 96%').waitFor();
    await observer.raise(alertsOf(HOSTS.slice(0, 14)));
    await page.getByText('15 open alerts').waitFor();
    await page.getByText('and 7 more').waitFor();
    await until(isFilled);
    await stage.isAccessible('wall', { inBothThemes: true });
  });

  it('says in large letters when its values are not live', async () => {
    page = await stage.useNewPage();
    stage.expect(UNREACHABLE);
    const proxy = stage.use(await FaultProxy.start(fleetAddress()));
    await page.goto(`${proxy.url}#/wall`);
    await tiles().first().waitFor();
    const { port } = proxy;
    await proxy.stop();
    await page.getByText(/Not live\s+Connection to the server lost\.\s+These values/).waitFor();
    await until(isFilled);
    await stage.picture('wall-not-live');
    stage.use(await FaultProxy.start(fleetAddress(), port));
    await page.locator('[data-live="true"]').waitFor();
  });

  for (const [way, openView] of Object.entries(WAYS)) {
    it(`is opened from the fleet by ${way}, keeps the filter, and is left again`, async () => {
      await page.goto(`${server.url}#/?q=${BUSY}`);
      await page.locator('[data-host]').waitFor();
      assert.equal(await openView(page, 'Wall display'), 2);
      await until(async () => (await tileNames()).join() === BUSY);
      await page.keyboard.press('Escape');
      await page.getByRole('grid', { name: 'Hosts' }).waitFor();
    });
  }
});
