/**
 * Tests the public status page, which the server renders: without JavaScript, on a phone, and in a
 * frame.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe } from 'node:test';
import { it, journey, overflow, startAll, until, useStage } from './harness.mjs';

const HOSTILE = '<img src=x onerror=alert(1)> & "]]>';

const file = (frameSite) => `
title = "Acme"
frame_sites = ["${frameSite}"]
[[show]]
host = "this-machine"
name = "Web Shop"
group = "Customers"
[[show]]
host = "sim-0001"
name = "Mail"
group = "Customers"
[[show]]
check = "absent"
name = '${HOSTILE} ${'W'.repeat(50)}'
[[note]]
at = ${new Date().toISOString()}
text = '${HOSTILE}'
`;

/** Starts another site, which shows the URL in its query parameter `frame` in an iframe. */
async function startSite() {
  const server = createServer((request, response) => {
    const framed = new URL(request.url, 'http://localhost').searchParams.get('frame');
    response.setHeader('content-type', 'text/html');
    response.end(`<link rel="icon" href="data:,"><iframe src="${framed}"></iframe>`);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const stop = () => void server.close().closeAllConnections();
  return { origin: `http://127.0.0.1:${server.address().port}`, stop };
}

describe('the status page', () => {
  const stage = useStage();
  const dir = mkdtempSync(join(tmpdir(), 'status-page-'));
  let named, other, dashboard, address;

  before(async () => {
    named = stage.keep(await startSite());
    other = stage.keep(await startSite());
    const path = join(dir, 'status.toml');
    writeFileSync(path, file(named.origin));
    const args = ['--host', 'this-machine', '--status-page', path, '--base-path', '/monitor'];
    dashboard = stage.keep(await startAll({ hosts: 1, args })).url;
    address = `${dashboard}status/`;
    const states = async () => {
      const { entries } = await (await fetch(`${address}status.json`)).json();
      return entries.map(({ state }) => state).join();
    };
    await until(async () => (await states()) === 'up,up,unknown');
    const body = { host: 'sim-0001', for_ms: 3_600_000, by: 'Ada' };
    await fetch(`${dashboard}api/v1/silences`, {
      method: 'POST',
      body: JSON.stringify({ ...body, maintenance: true, notice: HOSTILE }),
    });
    await until(async () => (await states()) === 'up,maintenance,unknown');
  });
  after(() => rmSync(dir, { recursive: true }));

  journey('shows states in words and texts as text, without a script', async () => {
    const page = await stage.useNewPage({ javaScriptEnabled: false });
    await page.goto(`${dashboard}status`);
    const states = await page.locator('.state').allInnerTexts();
    assert.deepEqual(states, ['Unknown', 'Up', 'Maintenance']);
    assert.equal(await page.getByText(HOSTILE, { exact: true }).count(), 2);
    assert.equal(await page.locator('img, script').count(), 0);
    // The hosts are new, so their bars cover only the time with data.
    await page
      .getByRole('img', { name: /^The last \d+ (second|minute)s?: / })
      .first()
      .waitFor();
  });

  it('can be used by everybody, on a phone and on a laptop', async () => {
    for (const width of [320, 1280]) {
      const page = await stage.useNewPage({ width });
      await page.goto(`${address}?reload=off`);
      assert.equal(await overflow(page), 0);
    }
    await stage.isAccessible('status-page', { inBothThemes: true });
  });

  it('has a feed and badges that another site can read', async () => {
    await stage.page.goto(`${other.origin}/?frame=about:blank`);
    const read = async (address) => {
      const feed = await (await fetch(`${address}feed.atom`)).text();
      const parsed = new DOMParser().parseFromString(feed, 'application/xml');
      for (const { slug } of (await (await fetch(`${address}status.json`)).json()).entries) {
        const badge = new Image();
        badge.src = `${address}badges/${slug}/uptime.svg`;
        await badge.decode();
      }
      return Array.from(parsed.querySelectorAll('content'), (one) => one.textContent);
    };
    const contents = await stage.page.evaluate(read, address);
    assert.equal(contents.filter((content) => content.endsWith(HOSTILE)).length, 2);
  });

  it('is shown in a frame of a named site only, and the dashboard in none', async () => {
    stage.expect(/frame-ancestors/);
    const framed = async (site, target) => {
      await stage.page.goto(`${site.origin}/?frame=${target}`);
      return stage.page.frames()[1].url();
    };
    assert.equal(await framed(named, address), address);
    await stage.page.frameLocator('iframe').getByRole('heading', { name: 'Acme' }).waitFor();
    assert.match(await framed(other, address), /^chrome-error:/);
    assert.match(await framed(named, dashboard), /^chrome-error:/);
  });
});
