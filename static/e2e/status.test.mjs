/** Tests the dashboard's header while all is well, and the view "Hub status". */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { fleetAddress, it, journey, overflow, until, useStage } from './harness.mjs';
import { WAYS } from './menu.mjs';

/**
 * Runs in the browser. Fakes a rate of 100 samples per second of the server's time. After
 * `isWaking` is set, one batch has the samples of an hour, as if the tab had been frozen for that
 * long.
 */
function steadyUpdates() {
  let [lastMs, sleptMs] = [undefined, 0];
  globalThis.Worker = class extends globalThis.Worker {
    constructor(...address) {
      super(...address);
      this.addEventListener('message', ({ data: { batch } }) => {
        if (batch === undefined) return;
        if (globalThis.isWaking) sleptMs += 3_600_000;
        globalThis.isWaking = false;
        batch.newestServerMs += sleptMs;
        batch.arrived = (batch.newestServerMs - (lastMs ?? batch.newestServerMs)) / 10;
        lastMs = batch.newestServerMs;
      });
    }
  };
}

describe('the status', () => {
  const stage = useStage();

  journey('is not in the one-line header of a phone while all is well', async () => {
    const page = await stage.useNewPage({ width: 390, height: 844 });
    await page.goto(fleetAddress());
    await page.locator('[data-host]').first().waitFor();
    const head = page.getByRole('banner');
    await until(async () => !/Broker|Updates/.test(await head.textContent()));
    await until(async () => (await head.boundingBox()).height <= 56);
    await WAYS.mouse(page, 'Hub status');
    for (const part of ['server', 'broker', 'analyzer', 'history']) {
      await page.locator(`[data-link="${part}"] [data-mood="good"]`).waitFor();
    }
    // This fleet has no observer, and none can join it.
    await page.locator('[data-link="observer"] [data-mood="bad"]').waitFor();
    await page.getByRole('button', { name: 'More views' }).click();
    await stage.isAccessible('status');
    assert.ok((await overflow(page)) <= 0);
  });

  it('has the size of history, its tiers, and what it leaves out', async () => {
    const page = await stage.useNewPage({ width: 390, height: 844 });
    const real = await (await fetch(`${fleetAddress()}api/v1/history`)).json();
    const left_out = [{ host: 'web-9', reason: 'too_many_hosts', count: 3, timestamp_ms: 1 }];
    const json = { ...real, left_out, migrated_percentage: 40 };
    await page.route('**/api/v1/history', (route) => route.fulfill({ json }));
    await page.goto(`${fleetAddress()}#/status`);
    const history = page.getByRole('region', { name: 'History' });
    await history.getByText(/^[\d.]+\s[KM]iB$/).waitFor();
    await history.getByText(/^kept for 3\sd/).waitFor();
    await history.getByText('40% done').waitFor();
    await history.getByText('3 samples from web-9').waitFor();
    await history.scrollIntoViewIfNeeded();
    await stage.picture('status-history');
    assert.ok((await overflow(page)) <= 0);
  });

  it('has the right rate of updates after the tab was frozen', async () => {
    const { page } = stage;
    await page.addInitScript(steadyUpdates);
    await page.goto(`${fleetAddress()}#/status`);
    await page
      .locator('.rate')
      .getByText(/^[1-9]\d*\/s$/)
      .waitFor();
    const highest = await page.evaluate(async () => {
      const shown = () =>
        Number(/[\d,]+/.exec(document.querySelector('.rate').textContent)[0].replaceAll(',', ''));
      globalThis.isWaking = true;
      let most = 0;
      // Watch for 60 frames after the large batch, which outlasts the next tick of the dashboard's
      // clock.
      for (let frames = 60; frames > 0; frames -= globalThis.isWaking ? 0 : 1) {
        await new Promise(requestAnimationFrame);
        most = Math.max(most, shown());
      }
      return most;
    });
    assert.ok(highest <= 100, `${highest}/s`);
  });
});
