/** Looks for layout bugs in every view, settings tab and dialog, at three widths and in two fonts. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe } from 'node:test';
import { startDemo } from './demo/hub.mjs';
import { it, resize, startAll, until, useStage } from './harness.mjs';
import { HUBS } from './layout-hubs.mjs';
import { layoutBugs } from './layout.mjs';

/** The last one is the width at which the next screen is opened. */
const WIDTHS = [360, 768, 1280];
const FONTS = ['Liberation Sans', 'DejaVu Sans'];

const HOST_TABS = ['cpu', 'disks', 'network', 'other', 'lists', 'uptime', 'system', 'rules', 'all'];

/** Each view of a hub, followed by its dialogs. A dialog is the names of the buttons that open it. */
function screensOf({ host, check, job, silenced, item, isEditable, secret }, alert) {
  const menu = (...entries) => entries.map((entry) => [/^Actions for/, entry]);
  const settings = (tab, ...dialogs) => [`#/settings?tab=${tab}`, ...dialogs];
  return [
    ['#/?show=table', [/^Add host/]],
    ...['#/map', '#/wall', '#/status', '#/manual', '#/items'].map((path) => [path]),
    ...['container', 'smart'].map((kind) => [`#/items?kind=${kind}`]),
    [`#/compare?hosts=${host ?? ''}`],
    ['#/checks', [/^Add check/], [/^Add job/], [...(job ? [/^More actions/] : []), /^Import/]],
    check && ['#/checks', [/^More actions$/, /^Download/]],
    isEditable && [
      '#/checks',
      [/^More actions$/, /^Select all/, /^More actions for/, /^Set group/],
    ],
    ['#/alerts', [/^Add silence/]],
    ...['history', 'silences'].map((tab) => [`#/alerts?show=${tab}`]),
    settings('notifications', [/^Add channel/]),
    settings('notifications&show=heartbeat'),
    settings('limits', [/^Add threshold/], [/^Add level/], [/^Add exception/]),
    settings('status', [/^Add page/], ...(check && !secret ? [[/^Post a note/]] : [])),
    secret &&
      settings(
        'status&item=kunde',
        ...[/^Post a note/, /^Combine/, /^Change order/, /^Replace link/, /^Remove page/].map(
          (name) => [name],
        ),
      ),
    settings(
      'people',
      [/^Add user/],
      [/^Create link/],
      [/^Create token/],
      [/^Actions for [^a]/, /^Set password/],
    ),
    settings('account', [/^Set up 2FA/]),
    ...['machines', 'changes', 'files'].map((tab) => settings(tab)),
    ...HOST_TABS.map((tab) => host && [`#/hosts/${host}?tab=${tab}`]),
    host && [
      `#/hosts/${host}`,
      ...menu(/^Silence…/, /^Set a threshold…/, /^Offline alert…/, /^Edit name/, /^Remove…/),
      [/^Actions for/, /^Edit name/, /^Change host name/],
    ],
    item && [`#/hosts/${host}?item=${item}`],
    silenced && [`#/hosts/${silenced}`, ...menu(/^End silence…/)],
    check && [
      `#/checks/${check}`,
      ...menu(/^Plan maintenance/),
      ...(isEditable ? [[/^Edit…/], ...menu(/^Duplicate/)] : []),
    ],
    job && [
      `#/checks/job:${job}`,
      [/^Edit/],
      ...menu(/^Replace URL/),
      [/^Actions for/, /^Replace URL/, /^Replace URL$/],
    ],
    alert && [`#/alerts/${alert}`, [/^Acknowledge/], [/^Silence/], [/^Dismiss/]],
    check && ['status/'],
    ...['', 'report.html', 'report.html?entry=bestellverwaltung'].map(
      (path) => secret && [`status/p/${secret}/${path}`],
    ),
  ].filter(Boolean);
}

/** Raises the kind of alert that has the most actions, and returns its id. */
async function raiseMissingDrive({ publish }, host) {
  const problem = { kind: 'failed', resource: 'smart:Example HDD', item: { missing: true } };
  const times = { since_ms: Date.now(), timestamp_ms: Date.now() };
  await publish('alert', [{ id: 'drive', host, state: 'raised', ...problem, ...times }]);
  return 'drive';
}

/** Returns a function that waits until `page` has no request open. A long poll does not count. */
function watchRequests(page) {
  const open = new Set();
  let count = 0;
  page.on('request', (request) => {
    if (/\/machines\?|\/worker/.test(request.url())) return;
    open.add(request);
    count += 1;
  });
  for (const end of ['requestfinished', 'requestfailed']) page.on(end, (one) => open.delete(one));
  page.on('load', () => open.clear());
  return () =>
    until(async () => {
      const before = open.size === 0 && count;
      await resize(page, WIDTHS.at(-1), 800);
      return before === count;
    });
}

async function bugsInAllSizes(page) {
  const sizes = new Map();
  for (const width of WIDTHS) {
    await resize(page, width, 800);
    for (const font of FONTS) {
      await page.evaluate(async (font) => {
        for (const { style } of [document.documentElement, document.body]) style.fontFamily = font;
        await new Promise(requestAnimationFrame);
      }, font);
      let bugs = await page.evaluate(layoutBugs);
      if (bugs.length > 0) {
        // A list or chart may still be adapting to its new size or to new data.
        await resize(page, width, 800);
        bugs = (await page.evaluate(layoutBugs)).filter((bug) => bugs.includes(bug));
      }
      for (const bug of bugs) sizes.set(bug, [...(sizes.get(bug) ?? []), `${width} ${font}`]);
    }
  }
  return [...sizes].map(([bug, where]) => `${bug} (${where.join(', ')})`);
}

describe('the layout', () => {
  const stage = useStage();

  it('is inspected for each kind of bug', async () => {
    const narrow = 'width: 30px; overflow: hidden; white-space: nowrap';
    for (const [html, ...expected] of [
      [
        '<p style="width: 20px; overflow-wrap: anywhere">Waiting',
        '“Waiting” is broken across lines',
      ],
      ['Waiting<input style="margin-left: -20px">', '“Waiting” is covered by “INPUT”'],
      ['<button>A</button><button>B</button>', '“A” touches “B”'],
      [`<p style="${narrow}">Waiting`, '“Waiting” is cut'],
      [`<p style="${narrow}" title="Waiting">Waiting</p><button>A</button> <button>B</button>`],
      ['<p style="width: 2000px">Waiting', 'it scrolls sideways'],
    ]) {
      await stage.page.setContent(`<!doctype html>${html}`);
      assert.deepEqual(await stage.page.evaluate(layoutBugs), expected);
    }
  });

  it('has no bug in the dialog for the first admin', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'resources-layout-'));
    const args = ['--history', join(dir, 'history.sqlite'), '--published-on', '127.0.0.1'];
    const server = await startAll({ args });
    stage.use({ stop: () => server.stop().then(() => rmSync(dir, { recursive: true })) });
    const page = await stage.useNewPage({ reducedMotion: 'reduce' });
    await page.goto(`${server.url}#/checks`);
    await page.getByRole('button', { name: 'Add check' }).click();
    await page.getByLabel('Setup code').waitFor();
    assert.deepEqual(await bugsInAllSizes(page), []);
  });

  for (const [name, { options, alerts = 0, ...things }] of Object.entries(HUBS)) {
    it(`has no bug with ${name}`, async () => {
      const dir = mkdtempSync(join(tmpdir(), 'resources-layout-'));
      const hub = await startDemo({ dir, month: false, interval: 5000, ...options });
      stage.use({ stop: () => hub.stop().then(() => rmSync(dir, { recursive: true })) });
      const alert = alerts > 0 ? await raiseMissingDrive(hub, things.host) : undefined;
      await until(async () => (await hub.api('GET', 'alerts')).alerts.length >= alerts);
      await until(async () => {
        const names = (await hub.api('GET', 'checks')).checks.map((one) => one.name);
        return [things.check, things.job && `job:${things.job}`].every(
          (one) => !one || names.includes(one),
        );
      });

      const page = await stage.useNewPage({ firstSteps: true, reducedMotion: 'reduce' });
      stage.expect(/status of 40[14]/);
      const loaded = watchRequests(page);
      const found = [];
      const inspect = async (screen) => {
        await loaded();
        await page.locator('details').evaluateAll((all) => all.forEach((one) => (one.open = true)));
        found.push(...(await bugsInAllSizes(page)).map((bug) => `${screen}: ${bug}`));
      };
      await page.goto(hub.url);
      await page.getByLabel('Password').waitFor();
      await inspect('signing in');
      const [cookie, value] = hub.cookie.split('=');
      await page.context().addCookies([{ name: cookie, value, url: hub.url }]);
      await page.reload();
      await page
        .getByRole('button', { name: /^Add host/ })
        .first()
        .waitFor();

      for (const [path, ...dialogs] of screensOf(things, alert)) {
        await page.goto(hub.url + path);
        await inspect(path);
        for (const buttons of dialogs) {
          for (const name of buttons) await page.getByRole('button', { name }).first().click();
          await page.locator('dialog[open]').waitFor();
          await inspect(`${path} ${buttons.at(-1)}`);
          await page.locator('dialog[open]').evaluate((dialog) => dialog.close());
          await page.locator('dialog').waitFor({ state: 'detached' });
        }
      }
      assert.equal(found.length, 0, `\n${found.join('\n')}`);
    });
  }
});
