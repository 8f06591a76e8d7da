/** Tests the dashboard with a thousand hosts, and with more alerts than it lists. */

import assert from 'node:assert/strict';
import { before, describe } from 'node:test';
import { it, startAll, until, useStage } from './harness.mjs';
import { hostNames } from './hosts.mjs';
import { startObserved } from './observer.mjs';

describe('a thousand hosts', () => {
  const stage = useStage();
  const MANY = 1_000;
  let server;

  before(async () => {
    // The host that runs the tests is one of the thousand.
    server = stage.keep(await startAll({ hosts: MANY - 1, args: ['--no-observer'] }));
  });

  const values = () => {
    const values = document.querySelectorAll('[data-cell] .figure');
    return Array.from(values, (value) => value.textContent).join(' ');
  };

  it('are in the table, with elements only for those on the screen', async () => {
    const { page } = stage;
    const rows = page.locator('[data-host]');
    await page.goto(`${server.url}#/?sort=name&order=ascending`);
    await page.getByRole('status').filter({ hasText: '1,000 hosts' }).waitFor();
    assert.ok((await rows.count()) < 60, 'rows outside the screen have elements');
    await stage.changes(values);
    const grid = page.getByRole('grid', { name: 'Hosts' });
    // The list is updated half a second after the count.
    await until(async () => (await grid.getAttribute('aria-rowcount')) === String(MANY));
    await grid.focus();
    await page.keyboard.press('End');
    const last = page.locator(`[data-host][aria-rowindex="${MANY}"]`);
    await last.waitFor();
    await last.locator('canvas').waitFor();
    await stage.changes(values);
    await stage.picture('table-thousand');
  });

  it('are on the map', async () => {
    const { page } = stage;
    await page.goto(`${server.url}#/map`);
    const focused = page.locator('[role="option"]');
    await focused.waitFor({ state: 'attached' });
    await until(async () => (await focused.getAttribute('aria-setsize')) === String(MANY));
    await stage.changes(() => document.querySelector('[role="listbox"] canvas').toDataURL());
    await stage.picture('map-thousand');
  });
});

describe('a thousand alerts', () => {
  const stage = useStage();
  const HOSTS = hostNames(30);
  const ALERTS_OF_EACH = 34;
  /** The host whose two alerts are the oldest. */
  const OLD_HOST = 'old-1';
  const TOTAL = HOSTS.length * ALERTS_OF_EACH + 2;
  const LISTED = '1,000 of 1,022 alerts';

  let server;
  let observer;

  before(async () => {
    assert.equal(TOTAL, 1_022);
    ({ server, observer } = await startObserved(stage, 'large', [...HOSTS, OLD_HOST]));
    const old = { host: OLD_HOST, since_ms: Date.now() - 7_200_000 };
    await observer.raise([
      { ...old, kind: 'silent' },
      { ...old, kind: 'level', resource: 'cpu', level: 'HIGH', percentage: 96 },
    ]);
    const disk = { kind: 'level', level: 'HIGH', percentage: 93 };
    const disks = Array.from({ length: ALERTS_OF_EACH }, (_, i) => `disk:/data-${i}`);
    await observer.raise(
      disks.flatMap((resource) => HOSTS.map((host) => ({ host, resource, ...disk }))),
    );
    await observer.isKnown();
  });

  const listed = (text) => stage.page.getByRole('status').filter({ hasText: text }).waitFor();
  const row = (id) => stage.page.locator(`[data-alert="${id}"]`);

  it('have elements only for those on the screen', async () => {
    const { page } = stage;
    const rows = page.locator('[data-alert]');
    /** Positions in the whole list of the rows on the screen. */
    const onScreen = () =>
      rows.evaluateAll((all) =>
        all
          .filter((row) => {
            const { top, bottom } = row.getBoundingClientRect();
            return top >= 0 && bottom <= window.innerHeight;
          })
          .map((row) => Number(row.getAttribute('aria-rowindex'))),
      );
    await page.goto(`${server.url}#/alerts`);
    await listed(LISTED);
    await page.getByText(/newest 1,000/).waitFor();
    for (let y = 0; y < 20_000; y += 4_000) {
      await page.evaluate((top) => window.scrollTo(0, top), y);
      await until(async () => {
        const positions = await onScreen();
        // A row is 3.4 rem high.
        return positions.length > 5 && positions.every((at) => Math.abs(at - y / 54.4) < 30);
      });
      assert.ok((await rows.count()) < 60, `at ${y}`);
    }
    const [id] = await observer.raise([{ host: 'new-host', kind: 'silent' }]);
    await page.evaluate(() => window.scrollTo(0, 0));
    await row(id).waitFor();
    await observer.clear([id]);
    await row(id).waitFor({ state: 'detached' });
  });
});
