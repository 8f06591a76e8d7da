/**
 * Tests what a new user sees first: charts with only a few samples, the first steps, and the table.
 */

import assert from 'node:assert/strict';
import { before, describe } from 'node:test';
import { chooseRange } from './charts.mjs';
import { it, startAll, until, useStage } from './harness.mjs';

const MINUTE_MS = 60_000;

describe('a new installation', () => {
  const stage = useStage();
  let server;

  before(async () => {
    server = stage.keep(await startAll({ hosts: 2, args: ['--host', 'hub', '--no-observer'] }));
  });

  const open = (hash) => stage.page.goto(`${server.url}#/${hash}`);
  const chart = () => stage.page.getByRole('slider').first();
  const span = () => chart().evaluate((one) => [one.ariaValueMin, one.ariaValueMax].map(Number));
  const length = async () => (await span()).reduce((fromMs, toMs) => toMs - fromMs);

  for (const hash of ['hosts/hub', 'compare?hosts=hub,sim-0001']) {
    it(`has charts that begin with the first sample in ${hash}`, async () => {
      const { page } = stage;
      await open(hash);
      await page.getByText('Since first sample').waitFor();
      await chart().press('Enter');
      assert.ok((await length()) < 5 * MINUTE_MS);
      await chooseRange(page, '15 min');
      await until(async () => (await length()) === 15 * MINUTE_MS);
    });
  }

  it('offers only what works without a broker and a history file', async () => {
    const page = await stage.useNewPage({ width: 390, firstSteps: true });
    await open('');
    const steps = page.getByRole('region', { name: 'First steps' });
    await steps.waitFor();
    assert.doesNotMatch(await steps.textContent(), /Add a host|Add a user/);
    await steps.getByRole('link', { name: 'Get notified' }).click();
    await page.getByRole('dialog').getByText('start it with --history FILE').waitFor();

    await page.getByRole('button', { name: 'Cancel' }).click();
    await open('settings?tab=machines');
    await page.getByRole('button', { name: 'Add host' }).click();
    await page.getByRole('dialog').getByText('docker compose up').waitFor();
    await stage.isAccessible('needs-broker');
  });

  it('has the size of the memory next to its usage', async () => {
    await open('');
    const cell = stage.page.locator('[data-host="sim-0001"] [data-cell="memory"]');
    await cell.locator('.total').waitFor();
    const gap = await cell.evaluate((one) => {
      const [usage, total] = [one.querySelector('.figure'), one.querySelector('.total')].map(
        (part) => {
          const range = document.createRange();
          range.selectNodeContents(part);
          return range.getBoundingClientRect();
        },
      );
      return total.left - usage.right;
    });
    assert.ok(gap > 0 && gap < 8, `${gap} px`);
  });
});
