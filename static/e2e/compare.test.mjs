/** Tests comparing several hosts in one chart. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { chooseRange } from './charts.mjs';
import { fleetAddress, it, journey, overflow, SIMULATED, until, useStage } from './harness.mjs';
import { WAYS } from './menu.mjs';

const [ONE, TWO, THREE] = ['sim-0001', 'sim-0002', 'sim-0003'];

describe('comparing hosts', () => {
  const stage = useStage({ sharesPage: true });

  const open = (query, address = fleetAddress()) => stage.page.goto(`${address}#/compare?${query}`);
  const hash = () => stage.page.evaluate(() => location.hash);
  const field = () => stage.page.getByLabel('Add a host or a label');
  const row = (host) => stage.page.locator(`[data-compared="${host}"]`);
  const rows = () => stage.page.locator('[data-compared]');
  const says = (text) => stage.page.getByText(text).waitFor();
  const hasValue = (host, unit = /\d%$/) => row(host).locator('.main').getByText(unit).waitFor();
  const picture = () => document.querySelector('[data-chart] canvas')?.toDataURL();

  async function add(text) {
    await field().fill(text);
    await field().press('Enter');
  }

  for (const [way, openView] of Object.entries(WAYS)) {
    it(`takes three actions from the fleet by ${way}`, async () => {
      const { page } = stage;
      await page.goto(fleetAddress());
      await page.locator('[data-host]').first().waitFor();
      let actions = await openView(page, 'Compare hosts');
      await until(() => field().evaluate((one) => one === document.activeElement));
      await page.keyboard.type(`${ONE}, ${TWO}\n`);
      actions += 1;
      for (const host of [ONE, TWO]) await hasValue(host);
      assert.equal(await hash(), `#/compare?hosts=${ONE},${TWO}`);
      assert.equal(actions, 3);
    });
  }

  journey('is live, and keeps hosts, metric and range in the address', async () => {
    const { page } = stage;
    await open(`hosts=${ONE},${TWO}&range=5m`);
    await page.locator('[data-chart] canvas').waitFor();
    await stage.changes(picture);
    await stage.changes(picture);
    await add(THREE);
    await page.getByRole('button', { name: `Remove ${ONE}` }).click();
    await page.getByRole('combobox', { name: 'Metric' }).selectOption('Network in');
    await chooseRange(page, '1 h');
    await page.reload();
    for (const host of [TWO, THREE]) await hasValue(host, /B\/s$/);
    assert.equal(await hash(), `#/compare?range=1h&hosts=${TWO},${THREE}&resource=received`);
    await until(async () => {
      await page.getByRole('slider').press('End');
      return page.getByRole('columnheader', { name: 'At cursor' }).isVisible();
    });
    await hasValue(TWO, /B\/s$|–/);
  });

  it('draws eight hosts of a larger label, each in its own colour', async () => {
    const { page } = stage;
    await open('label=role');
    await says(`The first 8 of ${SIMULATED} hosts with the label role.`);
    await until(async () => (await rows().locator('.main').count()) === 8);
    for (const colorScheme of ['dark', 'light']) {
      await page.emulateMedia({ colorScheme });
      const colours = await rows()
        .locator('svg[stroke-opacity]')
        .evaluateAll((all) => all.map((line) => getComputedStyle(line).stroke));
      assert.equal(new Set(colours.filter((colour) => colour !== 'none')).size, 8);
    }
    await add('this-machine');
    await says('You can compare up to 8 hosts. Remove one first.');
    await stage.isAccessible('compare', { inBothThemes: true });
    await page.setViewportSize({ width: 360, height: 740 });
    await until(async () => (await overflow(page)) <= 0);
  });
});
