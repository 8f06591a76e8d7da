/** What a new user meets first: young charts, and what they type into fields. */

import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import { chooseRange, rangeButton } from './charts.mjs';
import { startAll, until, useStage } from './harness.mjs';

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
      await page.getByText('Recent samples').waitFor();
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

  it('reads times in words', async () => {
    const { page } = stage;
    const isAgo = (atMs, agoMs) => Math.abs(Date.now() - agoMs - atMs) < 2 * MINUTE_MS;
    await open('hosts/hub');
    await rangeButton(page).click();
    await page.getByLabel('What ran at').fill('10 minutes ago');
    await page.keyboard.press('Enter');
    await until(() => isAgo(Number(/at=(\d+)/.exec(page.url())?.[1]), 10 * MINUTE_MS));

    await rangeButton(page).click();
    await page.getByLabel('From', { exact: true }).fill('yesterday 14:00');
    await page.getByLabel('To', { exact: true }).fill('soon');
    await page.keyboard.press('Enter');
    await page.getByText('“soon” is not a time. Type 03:00').waitFor();
    await stage.isAccessible('typed-range');
    await page.getByLabel('To', { exact: true }).fill('2h ago');
    await page.keyboard.press('Enter');
    await until(async () => isAgo((await span())[1], 120 * MINUTE_MS));
    assert.equal(new Date((await span())[0]).getHours(), 14);
  });

  it('suggests a negated term, and leaves its hosts out', async () => {
    const { page } = stage;
    await open('');
    await page.getByRole('combobox', { name: 'Filter hosts' }).pressSequentially('!sim -state:o');
    await page.getByRole('option', { name: '-state:offline' }).click();
    await page.getByText('1 of 3 hosts').waitFor();
    await page.locator('[data-host="hub"]').waitFor();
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
