/** Tests the dashboard through nginx and through Caddy, with the configurations in deploy/. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { fleetAddress, it, until, useStage } from './harness.mjs';
import { ANNA, installed, READ_TIMEOUT_MS, startProxy } from './proxies.mjs';

describe('the dashboard behind a proxy', { concurrency: true }, () => {
  for (const name of ['nginx', 'caddy']) {
    const skip = installed(name) === undefined && `there is no ${name} on this machine`;

    describe(name, { skip }, () => {
      const stage = useStage();

      const values = () => {
        const cells = document.querySelectorAll('[data-cell="cpu"] .figure');
        return Array.from(cells, (cell) => cell.textContent).join(' ');
      };
      const latest = () => document.querySelector('[data-chart="cpu"] tbody td')?.textContent ?? '';

      it('is live: dashboard, WebSocket and history', async () => {
        const proxy = stage.use(await startProxy(name, new URL(fleetAddress()).host));
        const page = await stage.useNewPage({ httpCredentials: ANNA });
        // Chromium warns about plain HTTP, but the tests have no certificate that it trusts.
        stage.expect(/Cross-Origin-Opener-Policy header has been ignored/);
        const sockets = [];
        const paths = new Set();
        page.on('websocket', (socket) => sockets.push(socket));
        page.on('response', (response) => paths.add(new URL(response.url()).pathname));

        // Without the last slash, as people type it.
        await page.goto(proxy.url.replace(/\/$/, ''));
        await page.locator('[data-host] canvas').first().waitFor();
        const openedAt = performance.now();
        assert.equal(page.url().split('#')[0], proxy.url);
        await stage.changes(values);
        await stage.picture(`proxy-${name}-table`);

        await page.getByRole('link', { name: 'Map', exact: true }).click();
        await page.locator('[role="listbox"] canvas').waitFor();

        const response = page.waitForResponse(/\/history\?/);
        await page.goto(`${proxy.url}#/hosts/sim-0001?range=5m`);
        await page.locator('[data-chart="cpu"] canvas').waitFor();
        assert.equal((await response).status(), 200);
        await until(async () => /\d/.test(await page.evaluate(latest)));
        await stage.changes(latest);
        await stage.picture(`proxy-${name}-host`);

        // The reverse proxy must not close the WebSocket as idle.
        await until(() => performance.now() - openedAt > 2 * READ_TIMEOUT_MS);
        await stage.changes(latest);
        assert.deepEqual(
          sockets.map((socket) => [new URL(socket.url()).pathname, socket.isClosed()]),
          [['/monitor/ws', false]],
        );
        assert.deepEqual(
          [...paths].filter((path) => !path.startsWith('/monitor')),
          [],
        );
      });
    });
  }
});
