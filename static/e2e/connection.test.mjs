/** Tests the dashboard while its connection to the web server, or the server itself, fails. */

import assert from 'node:assert/strict';
import { beforeEach, describe } from 'node:test';
import { FaultProxy } from './fault-proxy.mjs';
import { fleetAddress, it, journey, startAll, UNREACHABLE, until, useStage } from './harness.mjs';
import { Indicators, LAST_KNOWN, LATE } from './indicators.mjs';

const HOST = 'sim-0001';
const OTHER = 'sim-0002';

describe('the dashboard without a server', () => {
  const stage = useStage();
  const indicators = new Indicators(stage);
  let proxy;
  let page;

  beforeEach(async () => {
    page = stage.page;
    proxy = stage.use(await FaultProxy.start(fleetAddress()));
    stage.expect(UNREACHABLE);
  });

  const open = (route = '/') => page.goto(`${proxy.url}#${route}`);
  const hasHeading = (name) => page.getByRole('heading', { name, exact: true }).waitFor();
  const appears = (text) => indicators.message(text).first().waitFor();
  const row = (host) => page.locator(`[data-host="${host}"]`);
  const hasValues = (chart) =>
    page.locator(`[data-chart="${chart}"] tbody tr`).first().getByText(/\d/).nth(2).waitFor();

  it('says that the browser is offline', async () => {
    await open();
    await indicators.areGood();
    await page.context().setOffline(true);
    await appears('This browser is offline.');
    await stage.picture('fault-offline');
    await page.context().setOffline(false);
    await indicators.areGood();
  });

  it('says so from the start, and also when the browser is offline', async () => {
    proxy.refuseWebSockets();
    await open();
    await hasHeading('Nothing to show yet');
    await until(async () => /not live/.test(await page.title()));
    await stage.isAccessible('no-server');
    await page.context().setOffline(true);
    await appears('This browser is offline.');
    await stage.picture('offline');
  });

  journey('keeps what it knew until the server is back', async () => {
    const hosts = 9;
    const args = ['--no-observer'];
    const server = stage.use(await startAll({ hosts, args }));
    await page.goto(server.url);
    await row(HOST).waitFor();
    await indicators.areGood();
    await server.stop();
    await appears('Connection to the server lost.');
    await page.getByRole('button', { name: 'Try now' }).waitFor();
    assert.equal(await row(HOST).count(), 1);
    await stage.picture('fault-server');
    stage.use(await startAll({ hosts, args, listen: server.listen }));
    await indicators.areGood();
  });

  it('says that nothing arrives over an open connection, and connects again', async () => {
    await open(`/?q=${HOST}`);
    await indicators.areGood();
    proxy.hold();
    await appears('The server sends no data.');
    // The connection is at fault, so no host may be called late.
    await page.getByText(LAST_KNOWN).waitFor();
    assert.equal(await indicators.message(LATE).count(), 0);
    await stage.picture('fault-nothing-heard');
    await appears('Connection to the server lost.');
    assert.equal(await row(HOST).count(), 1);
    await stage.picture('fault-server-silent');
    proxy.release();
    await indicators.areGood();
  });

  it('shows a host that was opened meanwhile once the server is back', async () => {
    await open(`/hosts/${OTHER}`);
    await hasHeading(OTHER);
    const { port } = proxy;
    await proxy.stop();
    await page.evaluate((host) => (location.hash = `#/hosts/${host}`), HOST);
    await hasHeading('Nothing to show yet');
    stage.use(await FaultProxy.start(fleetAddress(), port));
    await hasHeading(HOST);
  });

  it('asks history for what it missed', async () => {
    let asked = 0;
    page.on('request', (request) => {
      if (request.url().includes('/history?')) asked += 1;
    });
    await open(`/hosts/${HOST}?range=1h`);
    await hasValues('disks-0');
    const { port } = proxy;
    await proxy.stop();
    await page.locator('[data-freshness="unknown"]').waitFor();
    const before = asked;
    stage.use(await FaultProxy.start(fleetAddress(), port));
    await page.locator('[data-freshness="fresh"]').waitFor();
    await until(() => asked > before);
  });
});
