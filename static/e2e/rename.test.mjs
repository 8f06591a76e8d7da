/**
 * Tests that renaming or removing a host reaches every store of a hub. The test searches all of the
 * hub's files for the former name, so it covers a new store without being changed.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { before, describe } from 'node:test';
import { it, until, useStage } from './harness.mjs';
import { fetchInstaller, install, startNats, startServing } from './installing-hub.mjs';
import { useHub } from './settings.mjs';

/** The files and tables that keep a former name on purpose. */
const KEPT = [
  // The change logs, and their copies for the web server.
  /changes\.json$|\/\.state$/,
  // The record of the removal, by which late samples are ignored.
  /^history\.sqlite removed$|^state\.sqlite hosts$/,
  // Silences and alerts that have ended, so that a repeated message does not begin them again.
  / silences?$|\.reactions (cleared|place|own_alerts)$/,
  // Pending notifications, and the texts of rules that no host uses, until the next pruning.
  /\.reactions outboxes$|^history\.sqlite rules$/,
];

const TABLES_WITH = `
import sqlite3, sys
file = sqlite3.connect(f"file:{sys.argv[1]}?mode=ro", uri=True)
for (table,) in file.execute("SELECT name FROM sqlite_master WHERE type = 'table'").fetchall():
    if sys.argv[2] in repr(file.execute(f"SELECT * FROM {table}").fetchall()):
        print(table)
`;

/** Reads a file. The result is empty for a directory, and for a file that was removed meanwhile. */
function contentOf(path) {
  try {
    return readFileSync(path, 'latin1');
  } catch (error) {
    if (['EISDIR', 'ENOENT', 'ENXIO'].includes(error.code)) return '';
    throw error;
  }
}

describe('a rename or a removal', () => {
  const stage = useStage();
  let brokerUrl;
  const hub = useHub(stage, async (hub) => {
    brokerUrl = await startNats(stage, hub);
    const files = ['state', 'history'].flatMap((name) => [
      `--${name}`,
      join(hub.dir, `${name}.sqlite`),
    ]);
    return { brokerUrl, rules: hub.file('rules.toml', ''), args: ['--host', 'own', ...files] };
  });
  before(async () => {
    stage.keep(await startServing(hub, brokerUrl));
  });

  const get = async (path) => (await hub.api('admin', 'GET', path)).body;
  async function post(path, body) {
    const response = await hub.api('admin', 'POST', path, body);
    assert.ok(response.status < 300, JSON.stringify(response));
    return response.body;
  }
  const set = (part, table) =>
    post(`settings/${part}/changes`, {
      edits: Object.entries(table).map(([key, value]) => ({ path: [key], value })),
    });
  const settings = () =>
    Promise.all(
      ['rules', 'levels', 'hosts', 'status', 'checks'].map(
        async (part) => (await get(`settings/${part}`)).page,
      ),
    );
  const silenced = async () => (await get('silences')).silences.map(({ host }) => host).join();

  /** The files and tables that contain `name`, apart from those in `KEPT`. */
  function storesWith(name) {
    const found = readdirSync(hub.dir, { recursive: true }).flatMap((file) => {
      const path = join(hub.dir, file);
      if (/^jetstream|-(wal|shm)$|\/\.(next|ask|answer)-/.test(file)) return [];
      const text = contentOf(path);
      if (!text.startsWith('SQLite')) return text.includes(name) ? [file] : [];
      const tables =
        String(execFileSync('python3', ['-c', TABLES_WITH, path, name])).match(/.+/g) ?? [];
      return tables.map((table) => `${file} ${table}`);
    });
    return found.filter((store) => !KEPT.some((kept) => kept.test(store)));
  }

  const isForgotten = (name) =>
    until(() => storesWith(name).length === 0).catch(() => assert.deepEqual(storesWith(name), []));

  let tracker;
  async function connect(installCommand) {
    await post('machines/offers', installCommand);
    await until(async () => (await get('machines')).offer.lines !== undefined);
    const script = await fetchInstaller(
      (await get('machines')).offer.lines.systemd,
      installCommand.host,
    );
    await tracker?.stop();
    tracker = stage.keep(await install(hub, script));
    await until(
      async () => (await get('machines/changes')).changes[0]?.host === installCommand.host,
    );
  }

  it('leaves the former name of a host in no store', async () => {
    const [host, renamed] = ['zz-former', 'zz-renamed'];
    await connect({ host });
    await post('silences', { host, for_ms: 86_400_000 });
    await set('rules', {
      host: {
        [host]: { display_name: 'Büro NAS', memory: { raise: 0.001, hold: '0s' } },
        own: { depends_on: { host } },
      },
      group: [{ hosts: [host], rules: { cpu: { raise: 99 } } }],
      reaction: { log: { type: 'log' } },
      route: [{ to: ['log'], where: `host=own,${host}` }],
    });
    await set('levels', { host: { [host]: { cpu: { medium: 1, high: 2 } } } });
    await set('hosts', { host: { [host]: { note: 'Rack 2' } } });
    const show = [{ host, name: 'Shop' }];
    await set('status', { show, page: { acme: { show } } });
    await until(() => storesWith(host).includes('history.sqlite alert'));
    const expected = JSON.parse(JSON.stringify(await settings()).replaceAll(host, renamed));

    await connect({ host: renamed, former_host: host });
    await isForgotten(host);
    await until(async () => JSON.stringify(await get('hosts/own/rules')).includes(renamed));
    await until(async () => (await silenced()) === renamed);
    stage.expect(/status of 404/);
    await hub.open('admin', `#/hosts/${host}`);
    await until(() => stage.page.url().includes(renamed));
    await stage.page.getByRole('heading', { name: 'Büro NAS', exact: true }).waitFor();
    assert.equal((await get('hosts')).hosts.find((one) => one.display_name).host, renamed);
    assert.deepEqual(await settings(), expected);
    await hub.open('admin', '#/settings?tab=changes');
    const entry = stage.page.getByRole('listitem').filter({ hasText: renamed });
    await entry.getByText('followed the rename').click();
    await entry.getByText('status page entry').first().waitFor();
    assert.equal(await entry.count(), 1);
    await stage.picture('rename-changes');

    // A route keeps the name of a removed host.
    await set('rules', { route: null, reaction: null });
    // Wait for the observer's new report. One that arrived after the removal would stay until
    // history prunes it.
    await until(async () => (await get(`hosts/${renamed}/rules`)).notifications.length === 0);
    await tracker.stop();
    await post('machines/removals', { host: renamed });
    await isForgotten(renamed);
    await until(async () => (await silenced()) === '');
  });

  it('is not needed for a display name, which other browsers and notifications get', async () => {
    const { page } = stage;
    const name = 'Büro 服务器 <b>';
    const received = [];
    const receiver = createServer(async (request, response) => {
      received.push(await json(request));
      response.end();
    });
    await once(receiver.listen(0, '127.0.0.1'), 'listening');
    const other = await stage.newPage();
    stage.use({ stop: () => other.context().close() });
    stage.use({ stop: async () => receiver.close().closeAllConnections() });
    await hub.open('viewer', '#/?show=table', other);
    await other.locator('[data-host="own"]').waitFor();

    await hub.open('admin', '#/hosts/own');
    for (const button of [
      'Actions for own',
      'Edit name',
      'Change host name…',
      'Set a display name',
    ]) {
      await page.getByRole('button', { name: button }).click();
    }
    await page.getByLabel('Display name').fill(name);
    await page.getByRole('button', { name: 'Save' }).click();
    await page.getByRole('heading', { name, exact: true }).waitFor();
    await other.locator('[data-host="own"]').getByText(name).waitFor();

    const url = `http://127.0.0.1:${receiver.address().port}/`;
    await post('settings/rules/changes', {
      edits: [
        { path: ['reaction', 'phone'], value: { type: 'gotify', url, token: 'token' } },
        { path: ['route'], value: [{ to: ['phone'], group: '0s' }] },
        { path: ['host', 'own', 'memory'], value: { raise: 0.001, hold: '0s' } },
      ],
    });
    await until(() => received.some(({ title }) => title.includes(name)));
  });

  it('takes a check out of all settings, and one undo brings it back', async () => {
    await set('checks', { check: { 'zz-check': { url: hub.url, enabled: false } } });
    await set('rules', { check: { 'zz-check': { hold: '1m' } } });
    await set('status', { show: [{ check: 'zz-check', name: 'Site' }] });
    for (const resource of ['check:zz-check', 'certificate:zz-check', 'check:other']) {
      await post('silences', { host: 'resources.checks', resource, for_ms: 86_400_000 });
    }
    const resources = async () => (await get('silences')).silences.map(({ resource }) => resource);
    await until(async () => (await resources()).length === 3);
    const expected = await settings();
    const { id } = await set('checks', { check: null });
    await until(async () => (await resources()).join() === 'check:other');
    await isForgotten('zz-check');
    await post(`settings/checks/changes/${id}/undo`);
    assert.deepEqual(await settings(), expected);
  });
});
