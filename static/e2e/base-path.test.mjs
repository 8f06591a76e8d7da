/**
 * Tests the dashboard under a base path, as behind a reverse proxy that also serves other sites.
 */

import assert from 'node:assert/strict';
import { beforeEach, describe } from 'node:test';
import { fleetAddress, it, useStage } from './harness.mjs';

const BASE_PATH = '/monitor/';

describe('the dashboard under a base path', () => {
  const stage = useStage();
  /** Every path that the dashboard has requested, including that of its WebSocket. */
  let asked;

  beforeEach(() => {
    asked = [];
    const note = (each) => asked.push(new URL(each.url()).pathname);
    stage.page.on('request', note);
    stage.page.on('websocket', note);
  });

  const link = (name) => stage.page.getByRole('link', { name, exact: true });
  const pathname = () => new URL(stage.page.url()).pathname;

  const values = () => {
    const cells = document.querySelectorAll('[data-cell="cpu"] .figure');
    return Array.from(cells, (cell) => cell.textContent).join(' ');
  };
  const map = () => document.querySelector('[role="listbox"] canvas').toDataURL();
  const latest = () => document.querySelector('[data-chart="cpu"] tbody td')?.textContent ?? '';

  /**
   * Asserts that all requests are below the base path. Behind a reverse proxy, any other request
   * would reach a different server.
   */
  function staysBelow() {
    const elsewhere = asked.filter((path) => !path.startsWith(BASE_PATH));
    assert.deepEqual(elsewhere, []);
    assert.ok(asked.includes(`${BASE_PATH}ws`), asked.join(' '));
    assert.equal(pathname(), BASE_PATH);
  }

  it('shows table, map and a host live', async () => {
    const { page } = stage;
    await page.goto(fleetAddress());
    await page.locator('[data-host] canvas').first().waitFor();
    await stage.changes(values);

    await link('Map').click();
    await page.locator('[role="listbox"] canvas').waitFor();
    await stage.changes(map);

    await link('Table').click();
    const host = await page.locator('[data-host]').first().getAttribute('data-host');
    await page.goto(`${fleetAddress()}#/hosts/${encodeURIComponent(host)}`);
    await page.locator('[data-chart="cpu"] canvas').waitFor();
    await stage.changes(latest);
    // History is loaded with HTTP requests, while live values come over the WebSocket.
    const history = asked.filter((path) => path.startsWith(`${BASE_PATH}api/v1/`));
    assert.notEqual(history.length, 0, asked.join(' '));
    staysBelow();
  });

  it('is reached from the path without its last slash, and from the root', async () => {
    for (const from of ['/monitor', '/']) {
      await stage.page.goto(new URL(from, fleetAddress()).href);
      await stage.page.locator('[data-host] canvas').first().waitFor();
      assert.equal(pathname(), BASE_PATH, from);
    }
  });

  it('opens a host by its address, and after a reload', async () => {
    const { page } = stage;
    await page.goto(`${fleetAddress()}#/hosts/sim-0001?range=5m`);
    await page.locator('[data-chart="cpu"] canvas').waitFor();
    await page.reload();
    await page.locator('[data-chart="cpu"] canvas').waitFor();
    await stage.changes(latest);
    staysBelow();
  });
});
