/** Tests several status pages: setting them up, and that none shows anything of another. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get } from 'node:http';
import { text } from 'node:stream/consumers';
import { describe } from 'node:test';
import { it, journey, until, useStage } from './harness.mjs';
import { freePort, installed, startProxy } from './proxies.mjs';
import { useHub } from './settings.mjs';

const SECRET = '0123456789abcdef0123';
const NAMES = ['default', 'acme', 'bakery', 'hidden'];
const DOCUMENTS = [
  '',
  'report.html',
  'report.html?entry=shared',
  'status.json',
  'feed.atom',
  'badge.svg',
  'badges/shared/state.svg',
  ...NAMES.map((name) => `badges/zz${name}/uptime.svg`),
];

/** Every text of a page has `zz` and its name. All pages share one check. */
const tableOf = (name) => `title = "zz${name}"
show = [{ check = "web", name = "Shared" }, { host = "${name}", name = "zz${name}" }]
note = [{ at = 2026-01-01 00:00:00, pinned = true, text = "zz${name}" }]`;

const FILE = `${tableOf('default')}
${NAMES.slice(1)
  .map((name) => `[page.${name}]\ndomains = "status.${name}.example"\n${tableOf(name)}`)
  .join('\n')}
secret = "${SECRET}"`;

async function visit(port, name, path) {
  const headers = { host: `status.${name}.example`, 'x-forwarded-host': 'status.bakery.example' };
  const [response] = await once(get({ host: '127.0.0.1', port, path, headers }), 'response');
  return { status: response.statusCode, headers: response.headers, body: await text(response) };
}

/** Requests every document of every page on the domains of `names`. */
async function assertIsolated(port, names) {
  const nothing = (await visit(port, 'acme', '/p/none/')).body;
  for (const name of names) {
    for (const key of [undefined, ...NAMES, SECRET, `${SECRET}0`]) {
      const wanted = key === SECRET ? 'hidden' : (key ?? (name === 'other' ? 'default' : name));
      const isServed =
        NAMES.includes(wanted) &&
        [wanted, 'other'].includes(name) &&
        (wanted === 'hidden') === (key === SECRET);
      for (const root of ['/', '/status/']) {
        const seen = new Set();
        for (const document of DOCUMENTS) {
          const path = root + (key ? `p/${key}/` : '') + document;
          const { status, headers, body } = await visit(port, name, path);
          body.match(/zz[a-z]+/g)?.forEach((word) => seen.add(word));
          if (!isServed) assert.deepEqual([status, body], [404, nothing], name + path);
          if (status !== 200 || key !== SECRET) continue;
          const found = ['cache-control', 'x-robots-tag', 'referrer-policy'].map(
            (one) => headers[one],
          );
          assert.deepEqual(found, ['private, no-store', 'noindex, nofollow', 'no-referrer']);
        }
        assert.deepEqual([...seen], isServed ? [`zz${wanted}`] : [], `${name} ${key}`);
      }
      if (key) {
        const { headers } = await visit(port, name, `/status/${key}`);
        assert.equal(headers.location, isServed ? `p/${key}/` : undefined);
      }
    }
  }
}

describe('status pages for customers', () => {
  const stage = useStage();
  let port;
  const hub = useHub(stage, async () => {
    port = await freePort();
    const check = (name, to) => `check.${name} = { url = "tcp://127.0.0.1:${to}", every = "2s" }\n`;
    const checks = hub.file('checks.toml', check('web', port) + check('spare', 1));
    return {
      args: [
        ...['--host', 'hub', '--checks', checks, '--status-listen', `127.0.0.1:${port}`],
        ...['--collectors-include', 'check', '--collectors-exclude', ''],
        ...['--status-page', hub.file('status.toml', FILE)],
      ],
    };
  });
  const click = (role, name, within = stage.page) =>
    within.getByRole(role, { name, exact: true }).click();
  const dialog = () => stage.page.getByRole('dialog');
  async function confirm(name) {
    await click('button', name, dialog());
    await dialog().waitFor({ state: 'detached' });
  }
  const read = async (url) => (await fetch(url)).text();

  journey('creates a private German page, replaces its link and removes it', async () => {
    const { page } = stage;
    await hub.open('admin', '#/settings?tab=status');
    await page.getByText('Any other host name gets the main page, “zzdefault”').waitFor();
    await click('button', 'Add page');
    await dialog().getByLabel('Title').fill('Bäckerei <Sonne>');
    await dialog().getByLabel('Language').selectOption('German');
    await dialog()
      .getByLabel(/^Private/)
      .check();
    await confirm('Add');
    await click('checkbox', 'hub Host');
    await click('button', 'Publish');
    const link = () => page.locator('code').innerText();
    const first = await link();
    assert.match(await read(`${first}report.html`), /Bäckerei &lt;Sonne&gt;: Verfügbarkeit im/);

    await click('button', 'Combine checks…');
    await dialog().getByLabel('Public name').fill('Laden');
    for (const name of ['web', 'spare']) await click('checkbox', name, dialog());
    await dialog().getByLabel('How many must be up').selectOption('At least 1');
    await confirm('Publish');
    await click('button', 'Change order…');
    await click('button', 'Move Laden up');
    await confirm('Save');
    await until(async () => />Laden<.*>hub</s.test(await read(first)));
    // The check that has never passed is left out.
    const state = async () => (await (await fetch(`${first}status.json`)).json()).entries[0];
    await until(async () => (await state()).state === 'up' && !(await state()).is_degraded);

    await click('button', 'Replace link…');
    await confirm('Replace link');
    const second = await link();
    assert.deepEqual([(await fetch(first)).status, (await fetch(second)).status], [404, 200]);
    await click('button', 'Remove page…');
    await confirm('Remove page');
    assert.equal((await fetch(second)).status, 404);
  });

  journey('shows no entry, note or notice of a page on another', async () => {
    await hub.open('operator', '#/settings?tab=status&item=acme');
    await click('button', 'Plan maintenance');
    await click('button', 'All entries of this page');
    await dialog()
      .getByLabel(/^Public notice/)
      .fill('zzacme moves');
    await dialog().locator('[type=submit]').click();
    const all = { host: 'resources.checks', for_ms: 3_600_000, maintenance: true };
    await hub.api('operator', 'POST', 'silences', { ...all, notice: 'zzdefault moves' });
    await hub.api('operator', 'POST', 'silences', {
      ...all,
      resource: 'check:web',
      notice: 'zzdefault shares',
    });
    await until(async () => (await visit(port, 'other', '/')).body.includes('zzdefault shares'));
    for (const name of ['acme', 'default'])
      await until(async () => (await visit(port, name, '/')).body.includes(`zz${name} moves`));
    await assertIsolated(port, ['other', ...NAMES.slice(1)]);
  });

  journey('warns of a notice that no page shows', async () => {
    await hub.open('operator', '#/checks/spare');
    await click('button', 'Actions for spare');
    await click('button', 'Plan maintenance…');
    await dialog()
      .getByLabel(/^Public notice/)
      .fill('A new disk');
    await dialog().locator('[type=submit]').click();
    await stage.page.getByText('no status page shows this notice').waitFor();
  });

  it('prints a private page and its reports without their link', async () => {
    for (const document of DOCUMENTS.slice(0, 3)) {
      await stage.page.goto(`http://127.0.0.1:${port}/p/${SECRET}/${document}`);
      const pdf = await stage.page.pdf({ displayHeaderFooter: true });
      assert.ok(!pdf.includes(SECRET), document);
    }
  });

  for (const name of ['nginx', 'caddy'].filter(installed)) {
    it(`gives each domain its page behind ${name}, as the manual sets it up`, async () => {
      const proxy = await startProxy(name, `127.0.0.1:${port}`, 'statusSite');
      stage.use(proxy);
      await assertIsolated(proxy.port, ['acme', 'bakery']);
    });
  }

  it('lets an operator only post notes, and keeps links from viewers, logs and downloads', async () => {
    const change = async (role, key, value) =>
      (await hub.change(role, 'status', ['page', 'new', key], value)).status;
    assert.equal(await change('admin', 'secret', `${SECRET}1`), 200);
    assert.equal(await change('admin', 'secret', `${SECRET}2`), 200);
    assert.equal(await change('operator', 'secret', null), 403);
    assert.equal(await change('operator', 'note', [{ at: '2026-01-01 00:00', text: 'a' }]), 200);
    for (const [role, path] of [
      ['viewer', ''],
      ['admin', '/changes'],
      ['admin', '/text'],
    ]) {
      const { status, body } = await hub.api(role, 'GET', `settings/status${path}`);
      assert.ok(status === 200 && !JSON.stringify(body).includes(SECRET), `${role} ${path}`);
    }
  });
});
