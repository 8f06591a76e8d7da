/**
 * Tests importing checks and jobs from other tools in the dashboard. All targets are on loopback.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { before, describe } from 'node:test';
import { it, journey, overflow, until, useStage } from './harness.mjs';
import { useHub } from './settings.mjs';

const ONLY_CHECKS = ['--collectors-include', 'check', '--collectors-exclude', ''];
const HOSTILE = '<img src=x onerror=alert(1)>';

/** The tables of Uptime Kuma that put the first monitor on each status page. */
const PAGE_ENTRIES = `CREATE TABLE "group" AS SELECT id, id status_page_id, 'Sites' name FROM status_page;
  CREATE TABLE monitor_group AS SELECT id group_id, 1 monitor_id FROM status_page;`;

describe('the import of checks and jobs', () => {
  const stage = useStage();
  const hub = useHub(stage, () => {
    const own = hub.file(
      'checks.toml',
      '[check.taken]\nurl = "tcp://127.0.0.1:1"\nenabled = false',
    );
    return { args: ['--host', 'hub', '--checks', own, ...ONLY_CHECKS] };
  });
  /** The header X-Key of the last request for each path. */
  const keys = new Map();
  let target;

  before(async () => {
    const server = createServer(({ url, headers }, response) => {
      keys.set(url, headers['x-key']);
      response.end('{"state": "ok"}');
    });
    server.on('upgrade', (_, socket) => {
      socket.on('error', () => socket.destroy());
      socket.write('HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n');
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    stage.keep({ stop: async () => server.close() });
    target = `127.0.0.1:${server.address().port}`;
  });

  const button = (name) => stage.page.getByRole('button', { name, exact: true });
  const row = (name, text) =>
    stage.page.locator(`[data-entry="${name}"]`).getByText(text).waitFor();
  const stored = async (part) => (await hub.api('admin', 'GET', `settings/${part}`)).body.page;
  const isUp = async (name) =>
    (await hub.api('admin', 'GET', `checks/${name}`)).body.verdict === 'up';

  function kumaFile(name, script) {
    const file = join(hub.dir, name);
    const program = 'import sqlite3, sys; sqlite3.connect(sys.argv[1]).executescript(sys.argv[2])';
    execFileSync('python3', ['-c', program, file, script]);
    return file;
  }

  journey('previews a pasted file of Gatus, and saves what the checker accepts', async () => {
    stage.expect(/status of 400/);
    await hub.open('admin', '#/checks');
    await button('More actions').click();
    await button('Import…').click();
    await stage.page.getByLabel('Or paste YAML or JSON').fill(`endpoints:
- name: shop
  group: "${HOSTILE}"
  url: http://${target}/shop
  headers: { X-Key: "Bearer \${KEY}" }
  conditions: ["[STATUS] == 200", "[BODY].state != down", "[IP] == 127.0.0.1"]
- { name: live, url: "ws://${target}/" }
- { name: taken, url: "tcp://${target}" }
- { name: wrong, url: "tcp://127.0.0.1:99999" }
- { name: game, url: "udp://127.0.0.1:1" }`);
    await button('Preview').click();
    const shop = 'img-src-x-onerror-alert-1-shop';
    await row(shop, 'It needs an environment variable');
    await row(shop, 'condition 3');
    await row('taken', 'add it as “taken-2”');
    await stage.page.getByText('game: left out').waitFor();
    await stage.isAccessible('check-import');
    await stage.page.getByLabel('KEY').fill('hunter$2');
    await button('Use these values').click();
    await button('Import 3').waitFor();
    assert.deepEqual([await stored('checks'), keys.size], [{}, 0]);

    await button('Import 3').click();
    await row('wrong', /port/);
    await row(shop, 'Imported.');
    assert.deepEqual(Object.keys((await stored('checks')).check).sort(), [shop, 'live']);
    await until(async () => (await isUp(shop)) && isUp('live'));
    assert.equal(keys.get('/shop'), 'Bearer hunter$2');
  });

  it('imports a large database of Uptime Kuma with its push token, on a phone', async () => {
    const script = `CREATE TABLE heartbeat (msg); INSERT INTO heartbeat VALUES (zeroblob(5000000));
      CREATE TABLE monitor (id, name, type, interval, url, push_token);
      INSERT INTO monitor VALUES (1, 'Büro', 'http', 60, 'http://${target}/office', NULL),
        (2, 'Backup', 'push', 3600, NULL, 'hunter6789');
      CREATE TABLE status_page AS SELECT 1 id, 'acme' slug, 'Acme' title UNION SELECT 2, 'other', 'Other';
      ${PAGE_ENTRIES}`;
    const file = kumaFile('kuma.db', script);
    // Once a check exists, the import button moves into a menu.
    await hub.change('admin', 'checks', ['check', 'first'], { url: `tcp://${target}` });
    await until(() => isUp('first'));
    await stage.page.setViewportSize({ width: 390, height: 844 });
    await hub.open('admin', '#/checks');
    await button('More actions').click();
    await button('Import…').click();
    await stage.page.locator('input[type=file]').setInputFiles(file);
    await row('backup', 'Job');
    assert.ok((await overflow(stage.page)) <= 0);
    await stage.picture('check-import-phone');
    await stage.page.getByText('Sites: Büro').first().waitFor();
    await stage.page.getByLabel('Publish Acme').check();
    await button('Import 3').click();
    await stage.page.getByRole('dialog').waitFor({ state: 'detached' });
    assert.match(await (await fetch(`${hub.url}status/acme`)).text(), /Büro/);
    assert.equal((await fetch(`${hub.url}status/other`)).status, 404);
    assert.equal((await stored('checks')).check.buro.display_name, 'Büro');
    const ping = await fetch(`${hub.url}api/push/hunter6789?status=up`);
    assert.deepEqual(await ping.json(), { ok: true });

    await button('Undo').click();
    const isGone = async () =>
      !(await stored('checks')).check.buro && !(await stored('rules')).job?.backup;
    await until(isGone);
  });

  it('names a status page that is rejected, and imports the others', async () => {
    stage.expect(/status of 400/);
    const file = kumaFile(
      'pages.db',
      `CREATE TABLE monitor AS SELECT 1 id, 'Laden' name, 'http' type, 60 interval, 'http://${target}/' url;
      CREATE TABLE status_page AS SELECT 1 id, 'bad' slug, 'Bad' title UNION SELECT 2, 'good', 'Good';
      CREATE TABLE status_page_cname AS SELECT 1 status_page_id, 'no domain!' domain;
      ${PAGE_ENTRIES}`,
    );
    await hub.open('admin', '#/checks');
    await button('More actions').click();
    await button('Import…').click();
    await stage.page.locator('input[type=file]').setInputFiles(file);
    for (const title of ['Bad', 'Good']) await stage.page.getByLabel(`Publish ${title}`).check();
    await button('Import 3').click();
    await stage.page.getByText('except these status pages: bad').waitFor();
    await stage.page.getByText('this is not a domain').waitFor();
    assert.deepEqual(Object.keys((await stored('status')).page), ['good']);
  });
});
