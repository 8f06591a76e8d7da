/** Tests the table of hosts: its live values, its order, and its use by keyboard. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { fleetAddress, HOSTS, it, journey, until, useStage } from './harness.mjs';

/** The hosts sim-0001 to sim-0009, which all fit on the screen. */
const FEW = 9;
const ONLY_FEW = 'q=sim-000';

describe('the table', () => {
  const stage = useStage();

  const rows = () => stage.page.locator('[data-host]');
  const grid = () => stage.page.getByRole('grid', { name: 'Hosts' });
  const filter = () => stage.page.getByRole('combobox', { name: 'Filter hosts' });
  const selected = () => stage.page.locator('[data-host][aria-selected="true"]');
  const opens = (host) => stage.page.getByRole('heading', { name: host }).waitFor();

  async function open(query = '') {
    await stage.page.goto(`${fleetAddress()}#/?${query}`);
    await rows().first().waitFor();
  }

  /** Returns a column of the visible rows, from the top: the hosts' names, or a metric's values. */
  function column(name) {
    return stage.page.evaluate((name) => {
      const rows = [...document.querySelectorAll('[data-host]')];
      rows.sort((one, other) => Number(one.ariaRowIndex) - Number(other.ariaRowIndex));
      if (name === 'name') return rows.map((row) => row.dataset.host);
      return rows.map((row) => row.querySelector(`[data-cell="${name}"] .figure`)?.textContent);
    }, name);
  }

  const allValues = () => {
    const values = document.querySelectorAll('[data-cell] .figure');
    return Array.from(values, (value) => value.textContent).join(' ');
  };

  const cpu = async () => (await column('cpu')).map((text) => parseFloat(text));

  journey('shows every host, and its values change', async () => {
    await open();
    await until(async () => (await grid().getAttribute('aria-rowcount')) === String(HOSTS));
    await open(ONLY_FEW);
    await until(async () => (await rows().count()) === FEW);
    await stage.changes(allValues);
    await stage.changes(allValues);
    await rows().first().locator('canvas').waitFor();
    const { page } = stage;
    assert.equal(await page.locator('.notice').count(), 0);
    await stage.picture('table');
  });

  it('returns to each earlier order with the back button', async () => {
    const heading = (column) => stage.page.locator(`[data-column="${column}"]`);
    await open(ONLY_FEW);
    for (const column of ['name', 'memory']) await heading(column).getByRole('button').click();
    for (const column of ['name', 'level']) {
      await stage.page.goBack();
      await heading(column).and(stage.page.locator('[data-order]')).waitFor();
    }
  });

  /**
   * Waits until the rows are no longer sorted by their CPU values, and asserts that they have not
   * moved.
   */
  async function keepsItsOrder() {
    // The first rows are rendered over several frames.
    await until(async () => (await grid().locator('.placeholder').count()) === 0);
    const before = await column('name');
    await until(async () => !isAscending((await cpu()).toReversed()));
    assert.deepEqual(await column('name'), before);
  }

  it('keeps its order under the pointer, so that a click opens the host that was there', async () => {
    await open('sort=cpu&order=descending');
    const { mouse } = stage.page;
    const row = stage.page.locator('[data-host][aria-rowindex="4"]');
    await row.waitFor();
    // Find and measure the row in one step, because rows are still being reordered.
    const { x, y } = await grid().evaluate((list) =>
      list.querySelector('[aria-rowindex="4"]').getBoundingClientRect().toJSON(),
    );
    // Point to the right of the checkbox that selects the host.
    await mouse.move(x + 60, y + 5);
    await until(() => row.evaluate((row) => row.matches(':hover')));
    const host = await row.getAttribute('data-host');
    await keepsItsOrder();
    await mouse.click(x + 60, y + 5);
    await opens(host);
  });

  it('sorts again when the pointer leaves it', async () => {
    await open('sort=cpu&order=descending');
    await rows().first().hover();
    await keepsItsOrder();
    await filter().hover();
    await until(async () => isAscending((await cpu()).toReversed()));
  });

  it('keeps its order while it has the keyboard focus, so that Enter opens the selected host', async () => {
    await open('sort=cpu&order=descending');
    await grid().focus();
    await stage.page.keyboard.press('ArrowDown');
    await selected().waitFor();
    const host = await selected().getAttribute('data-host');
    await keepsItsOrder();
    await filter().focus();
    await until(async () => isAscending((await cpu()).toReversed()));
    await grid().focus();
    await stage.page.keyboard.press('Enter');
    await opens(host);
  });

  it('opens a host by keyboard and returns to the same row', async () => {
    await open('sort=name&order=ascending');
    const { page } = stage;
    const [, second] = await column('name');
    await grid().focus();
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('ArrowDown');
    await until(async () => (await selected().getAttribute('data-host')) === second);
    await page.keyboard.press('Enter');
    await opens(second);
    await page.goBack();
    await until(async () => (await selected().getAttribute('data-host')) === second);
    await selected().click();
    await opens(second);
  });

  it('has higher rows for larger text', async () => {
    await open(ONLY_FEW);
    await until(async () => (await rows().count()) === FEW);
    const [before] = await rowBoxes(stage.page);
    await stage.page.evaluate(() => {
      document.documentElement.style.fontSize = '24px';
    });
    await until(async () => {
      const boxes = await rowBoxes(stage.page);
      return (
        boxes.every(({ height }) => Math.abs(height - before.height * 1.5) < 1) &&
        boxes.every(({ top }, i) => i === 0 || top - boxes[i - 1].top >= boxes[i - 1].height - 1)
      );
    });
    await stage.picture('table-larger-text');
  });
});

/** Returns the position and height of each visible row, from the top. */
function rowBoxes(page) {
  return page.evaluate(() =>
    Array.from(document.querySelectorAll('[data-host]'), (row) => {
      const { top, height } = row.getBoundingClientRect();
      return { top, height };
    }).sort((one, other) => one.top - other.top),
  );
}

function isAscending(values) {
  const compare = new Intl.Collator('en', { numeric: true }).compare;
  const inOrder = (one, other) =>
    typeof one === 'number' ? one <= other : compare(one, other) <= 0;
  return values.length > 1 && values.every((each, i) => i === 0 || inOrder(values[i - 1], each));
}
