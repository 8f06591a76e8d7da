/**
 * Tests that the dashboard is accessible: by keyboard, for screen readers, in both themes, and on
 * small and large screens.
 */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { rangeButton } from './charts.mjs';
import { fleetAddress, it, journey, overflow, resize, until, useStage } from './harness.mjs';

const HOST = 'sim-0001';

/** The sizes of a phone, a wall display and a desktop screen. */
const SCREENS = [
  [360, 740],
  [2560, 1440],
  [1280, 800],
];

/** The address of each view, and an element that is there once the view is complete. */
const VIEWS = {
  table: ['#/', '[data-host] [data-cell="cpu"]'],
  map: ['#/map', '[role="listbox"] canvas'],
  host: [`#/hosts/${HOST}`, '[data-chart] canvas'],
};

describe('accessibility of the dashboard', () => {
  const stage = useStage();

  async function open([route, complete]) {
    await stage.page.goto(fleetAddress() + route);
    await stage.page.locator(complete).first().waitFor();
  }

  for (const [name, view] of Object.entries(VIEWS)) {
    journey(`has a ${name} that is accessible and fits every screen`, async () => {
      const page = await stage.useNewPage({ width: SCREENS[0][0], height: SCREENS[0][1] });
      await open(view);
      for (const [width, height] of SCREENS) {
        await resize(page, width, height);
        await until(async () => (await overflow(page)) <= 0);
        await stage.picture(`${name}-${width}`);
      }
      await stage.isAccessible(name, { inBothThemes: true });
    });
  }

  it('has accessible menus, messages and tooltips', async () => {
    const { page } = stage;
    await open(VIEWS.table);
    await page.getByRole('button', { name: 'Table options' }).click();
    await page.getByRole('checkbox', { name: /^Swap/ }).waitFor();
    await stage.isAccessible('columns');
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'Search syntax' }).click();
    await page.getByText('state:critical,offline').waitFor();
    await stage.isAccessible('filter-help');
    await page.keyboard.press('Escape');
    await page.getByRole('search').locator('input').first().fill('cpu>eighty');
    await page.getByRole('alert').filter({ hasText: 'needs a number' }).waitFor();
    await stage.picture('filter-problem');

    await open(['#/map?group=label:role', '[role="listbox"] canvas']);
    await page.getByRole('listbox', { name: 'Map of hosts' }).focus();
    await page.keyboard.press('ArrowRight');
    await page.locator('.tip').waitFor();
    await stage.isAccessible('tooltip');

    await open([`#/hosts/${HOST}?range=1h&tab=all`, '[data-chart="temperatures-0"] canvas']);
    await rangeButton(page).click();
    await page.getByLabel('To', { exact: true }).fill('2020-01-02T09:00:00');
    await page.getByRole('button', { name: 'Apply range' }).click();
    await page.getByText('The start must be before the end.').waitFor();
    await page.locator('[data-chart="cpu"] [data-plot]').focus();
    await page.keyboard.press('Home');
    await page.getByRole('columnheader', { name: 'At cursor' }).first().waitFor();
    await stage.isAccessible('range');
  });

  it('has accessible messages where there is nothing to show', async () => {
    stage.expect(/status of 404/);
    for (const [name, hash, heading] of [
      ['no-match', '#/?q=no-such-host', 'No host matches'],
      ['unknown-host', '#/hosts/nobody', 'There is no host named nobody'],
    ]) {
      await stage.page.goto(fleetAddress() + hash);
      await stage.page.getByRole('heading', { name: heading }).waitFor();
      await stage.isAccessible(name);
    }
  });

  /** Runs in the browser. Makes drawing the map throw while `isBroken` is set. */
  function breakMap() {
    const { prototype } = HTMLCanvasElement;
    const { getContext } = prototype;
    globalThis.isBroken = true;
    prototype.getContext = function (...args) {
      if (globalThis.isBroken && this.closest('[role="listbox"]')) throw new Error('cannot draw');
      return getContext.apply(this, args);
    };
  }

  it('keeps the other views when one of them fails', async () => {
    const { page } = stage;
    stage.expect(/cannot draw/);
    await open(VIEWS.table);
    await page.evaluate(breakMap);
    await page.evaluate(() => (location.hash = '#/map'));
    await page.getByRole('heading', { name: 'This view failed' }).waitFor();
    await stage.isAccessible('failed-view');
    await page.evaluate(() => (location.hash = '#/'));
    await page.locator('[data-host] [data-cell="cpu"]').first().waitFor();
    await stage.changes(() => document.querySelector('main')?.textContent);
  });

  it('shows a failed view again when it can', async () => {
    const { page } = stage;
    stage.expect(/cannot draw/);
    await page.addInitScript(breakMap);
    for (const query of ['', '?q=sim-00']) {
      await page.goto(`${fleetAddress()}#/map`);
      await page.reload();
      await page.getByRole('heading', { name: 'This view failed' }).waitFor();
      await page.evaluate(() => (globalThis.isBroken = false));
      if (query) await page.evaluate((hash) => (location.hash = hash), `#/map${query}`);
      await page.getByRole('listbox', { name: 'Map of hosts' }).waitFor();
    }
  });

  it('moves nothing for people who prefer reduced motion, and something for others', async () => {
    const { page } = stage;
    await page.addInitScript(() => {
      globalThis.movements = [];
      const note = ({ type, target }) => globalThis.movements.push(`${type} of ${target.nodeName}`);
      document.addEventListener('transitionrun', note, true);
      document.addEventListener('animationstart', note, true);
    });
    /** Returns the animations that run while each view loads, gets values and is hovered over. */
    const movements = async (reducedMotion) => {
      await page.emulateMedia({ reducedMotion });
      const seen = [];
      for (const view of Object.values(VIEWS)) {
        await open(view);
        await page.reload();
        await page.locator(view[1]).first().waitFor();
        for (const button of await page.locator('main button:visible').all()) await button.hover();
        await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(resolve)));
        seen.push(...(await page.evaluate(() => globalThis.movements)));
      }
      return seen;
    };
    assert.notDeepEqual(await movements('no-preference'), []);
    assert.deepEqual(await movements('reduce'), []);
  });
});
