/** Tests where the keyboard focus goes, and how the URL changes, when one view replaces another. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { rangeButton } from './charts.mjs';
import { fleetAddress, it, until, useStage } from './harness.mjs';

/** A host that the filter `sim-00` shows, and one that it hides. */
const MATCH = 'sim-0012';
const HIDDEN = 'sim-0112';

describe('going from view to view', () => {
  const stage = useStage();

  const open = (route) => stage.page.goto(`${fleetAddress()}#${route}`);
  const grid = () => stage.page.getByRole('grid', { name: 'Hosts' });
  const cells = () => stage.page.getByRole('listbox');
  const hash = () => stage.page.evaluate(() => decodeURIComponent(location.hash));
  const isFocused = (locator) => locator.evaluate((one) => one === document.activeElement);
  const getsFocus = (locator) => until(() => isFocused(locator));
  const selected = () => stage.page.locator('[data-host][aria-selected="true"]');

  /** The map ignores keys until its first frame, which gives the canvas a size. */
  async function focusMap() {
    await cells().locator('canvas').waitFor();
    await cells().focus();
  }

  it('leads from the table to the heading of a host, and back to the table', async () => {
    const { page } = stage;
    await open('/?sort=name&order=ascending');
    await grid().focus();
    await page.keyboard.press('ArrowDown');
    await selected().waitFor();
    const host = await selected().getAttribute('data-host');
    await page.keyboard.press('Enter');
    await getsFocus(page.getByRole('heading', { name: host }));
    assert.match(await page.title(), new RegExp(`${host} · Resources$`));
    await page.goBack();
    await getsFocus(grid());
    assert.equal(await selected().getAttribute('data-host'), host);
    assert.doesNotMatch(await page.title(), /·/);
  });

  it('leads from the map to a host and back to the map', async () => {
    const { page } = stage;
    await open('/map');
    await focusMap();
    await page.keyboard.press('ArrowRight');
    await page.keyboard.press('Enter');
    await getsFocus(page.locator('main h2').first());
    await page.goBack();
    await getsFocus(cells());
  });

  it('leaves the focus where it is when it was not lost', async () => {
    const { page } = stage;
    await open('/');
    await grid().waitFor();
    const link = page.getByRole('link', { name: 'Map' });
    await link.focus();
    await page.keyboard.press('Enter');
    await cells().waitFor();
    assert.ok(await isFocused(link));
  });

  it('takes no focus when the dashboard is opened', async () => {
    await open('/');
    await stage.page.locator('[data-host] canvas').first().waitFor();
    assert.ok(await stage.page.evaluate(() => document.activeElement === document.body));
  });

  for (const view of ['table', 'map']) {
    it(`keeps the focus in the ${view} while the filter leaves nothing`, async () => {
      const { page } = stage;
      const list = view === 'table' ? grid() : cells();
      await open(view === 'table' ? '/' : '/map');
      await list.focus();
      await page.evaluate(() => {
        const input = document.querySelector('input[type="search"]');
        input.value = 'no-such-host';
        input.dispatchEvent(new Event('input', { bubbles: true }));
      });
      await page.getByRole('heading', { name: 'No host matches' }).waitFor();
      assert.ok(await isFocused(list));
      await stage.picture(`${view}-filtered-to-nothing`);
      await page.getByRole('button', { name: 'Show all hosts' }).click();
      await getsFocus(list);
    });
  }

  it('keeps filter, order and grouping on the way back by a link', async () => {
    const { page } = stage;
    for (const state of ['/?q=sim-00&sort=cpu', '/map?q=sim-00&group=label:role']) {
      await open(state);
      await (state.startsWith('/map') ? focusMap() : grid().focus());
      await page.keyboard.press('ArrowDown');
      await page.keyboard.press('Enter');
      await page.getByRole('link', { name: 'Back to hosts' }).click();
      await until(async () => (await hash()).startsWith(`#${state}&selected=sim-00`));
    }
  });

  it('opens a host within a frame of the step that led to it', async () => {
    const { page } = stage;
    await open('/map?q=sim-00');
    await focusMap();
    await cells().evaluate((list) => {
      for (const key of ['ArrowDown', 'Enter']) {
        list.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }));
      }
    });
    await page.getByRole('link', { name: 'Back to hosts' }).waitFor();
  });

  it('takes many steps of the range back with one press of the back button', async () => {
    const { page } = stage;
    await open(`/hosts/${MATCH}?range=1h`);
    await page.getByRole('heading', { name: 'CPU', exact: true }).waitFor();
    await rangeButton(page).click();
    const zoomOut = page.getByRole('button', { name: 'Zoom out' });
    const before = await page.evaluate(() => history.length);
    for (const range of ['6h', '24h', '7d']) {
      await zoomOut.click();
      await until(async () => (await hash()).endsWith(`range=${range}`));
    }
    assert.equal(await page.evaluate(() => history.length), before + 1);
    await page.goBack();
    await until(async () => (await hash()).endsWith('range=1h'));
  });

  it('names each value of a row for screen readers', async () => {
    await open(`/?q=${MATCH}&columns=name,cpu,memory,disk,load,received`);
    const row = stage.page.getByRole('row').first();
    for (const name of ['CPU', 'Memory', 'Disk', 'Load', 'Net in']) {
      await row.getByRole('gridcell', { name: new RegExp(`^${name} .*\\d`) }).waitFor();
    }
  });

  it('opens no host that the filter hides', async () => {
    const { page } = stage;
    await open(`/?q=sim-00&selected=${HIDDEN}`);
    await page.locator('[data-host^="sim-00"]').first().waitFor();
    await grid().focus();
    await page.keyboard.press('Enter');
    await page.keyboard.press('ArrowDown');
    await selected().waitFor();
    assert.match(await selected().getAttribute('data-host'), /^sim-00/);
    assert.match(await hash(), /^#\/\?/);
  });
});
