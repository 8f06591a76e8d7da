/** Tests editing checks and the status page in the dashboard. All targets are on loopback. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { before, describe } from 'node:test';
import { job } from './actions.mjs';
import { it, journey, overflow, until, useStage } from './harness.mjs';
import { useHub } from './settings.mjs';

/** Turns on the collector of checks. By default, the tests run without any collector. */
const ONLY_CHECKS = ['--collectors-include', 'check', '--collectors-exclude', ''];

/** The error that the browser logs when a check's page is opened before the first result. */
const NO_RESULT = /status of 404/;
const REFUSED = /status of 400/;

const HOSTILE = '<img src=x onerror=alert(1)>';

describe('checks and the status page in the settings', () => {
  const stage = useStage();
  const hub = useHub(stage, () => ({
    args: ['--host', 'hub', '--checks', hub.file('checks.toml', ''), ...ONLY_CHECKS],
  }));
  /** The header X-Key of the last request for each path. */
  const keys = new Map();
  let target;

  before(async () => {
    const server = createServer(({ url, headers }, response) => {
      keys.set(url, headers['x-key']);
      if (url === '/slow') return void setTimeout(() => response.end('{"jobs": [1, 2]}'), 50);
      response.writeHead(url === '/down' ? 503 : 200).end('private text');
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    stage.keep({ stop: async () => server.close() });
    target = `127.0.0.1:${server.address().port}`;
  });

  const control = (role, name) => stage.page.getByRole(role, { name, exact: true });
  const button = (name) => control('button', name);
  const field = (name) => control('textbox', name);
  const shows = (text) => stage.page.getByText(text).first().waitFor();
  const verdict = (word) => stage.page.locator(`.head[data-verdict="${word}"]`).waitFor();
  const published = () => fetch(`${hub.url}status/status.json`).then((response) => response.json());
  const stored = async (part) => (await hub.api('admin', 'GET', `settings/${part}`)).body.page;

  async function set(part, path, value) {
    const { status, body } = await hub.change('admin', part, path, value);
    assert.equal(status, 200, JSON.stringify(body));
  }

  async function choose(check, entry) {
    await button(`Actions for ${check}`).click();
    await button(entry).click();
  }

  /** The check passes first, as its failure would otherwise be no outage. */
  async function addFailingCheck() {
    if (!(await stored('checks')).check?.web) {
      await set('checks', ['check', 'web'], { url: `http://${target}/` });
      await until(async () => (await hub.api('admin', 'GET', 'checks/web')).body.verdict === 'up');
    }
    await set('checks', ['check', 'web'], { url: `http://${target}/down`, retry: 'off' });
    await until(async () => (await hub.api('admin', 'GET', 'checks/web')).body.verdict === 'down');
  }

  async function openStatusSettings(hands, role) {
    await hub.open(role);
    await hands.use(control('link', 'Settings'));
    await hands.use(control('link', 'Status page'));
  }

  job(stage, 'adds a check and shows its first result', 3, async (hands) => {
    stage.expect(NO_RESULT);
    const name = target.replace(':', '-');
    const isTaken = (await stored('checks')).check?.[name] !== undefined;
    await hub.open('admin');
    await hands.use(control('navigation', 'Main').getByRole('link', { name: /^Checks/ }));
    await hands.use(button('Add check'));
    await hands.type(field('Address'), `${hands.way === 'mouse' ? 'http' : 'tcp'}://${target}`);
    if (hands.way === 'mouse') await stage.isAccessible('first-check');
    await hands.use(button('Save'));
    await verdict('up');
    await control('heading', isTaken ? `${name}-2` : name).waitFor();
  });

  journey('edits, pauses and removes a check, and never shows its secrets', async () => {
    const { page } = stage;
    stage.expect(NO_RESULT);
    stage.expect(REFUSED);
    const check = { url: `http://${target}/hunter2`, headers: { 'X-Key': 'hunter2' } };
    await set('checks', ['check', 'api'], { ...check, retry: 'off' });
    await hub.open('admin', '#/checks/api');
    await verdict('up');
    await stage.picture('check-setup');

    await button('Edit…').click();
    await page.getByRole('dialog').getByText('Request and connection').click();
    assert.doesNotMatch(await page.content(), /hunter2/);
    await field('Address').fill(`http://${target}/down`);
    await button('Save').click();
    await page.locator('textarea[aria-invalid="true"]').waitFor();
    await shows('Enter this again');
    await stage.picture('check-refused');
    assert.ok(!keys.has('/down'));
    await field('Headers').fill('X-Key: other');
    await button('Save').click();
    await verdict('down');
    await shows('status 503');
    assert.equal(keys.get('/down'), 'other');
    assert.doesNotMatch(await page.content(), /private text/);

    await button('Pause').click();
    await shows('This check is paused');
    await page.locator('.head').getByText('Paused', { exact: true }).waitFor();
    await button('Resume').click();
    await verdict('down');
    await choose('api', 'Remove');
    await control('heading', 'Checks').waitFor();
    await button('Undo').click();
    await control('link', 'api').click();
    await verdict('down');
  });

  it('takes any name and a group, and changes both without a new check', async () => {
    const { page } = stage;
    stage.expect(NO_RESULT);
    await hub.open('admin', '#/checks');
    await button('Add check').click();
    await field('Address').fill(`http://${target}`);
    await field('Name').fill('Büro NAS');
    await control('combobox', 'Group').fill('Office');
    await button('Save').click();
    await verdict('up');
    assert.match(page.url(), /#\/checks\/buro-nas$/);
    const since = async () => (await hub.api('viewer', 'GET', 'checks/buro-nas')).body.since_ms;
    const sinceMs = await since();

    await choose('Büro NAS', 'Edit…');
    await page.locator('datalist option[value="Office"]').waitFor({ state: 'attached' });
    await field('Name').fill('商店');
    await control('combobox', 'Group').fill('Shops');
    await button('Save').click();
    await control('heading', '商店').waitFor();
    await control('link', 'All checks').click();
    await page.locator('tr.group:has-text("Shops") + [data-check="buro-nas"]').waitFor();
    assert.equal(await since(), sinceMs);
  });

  it('sets thresholds, JSON conditions and a proxy in the form', async () => {
    const page = await stage.useNewPage({ width: 390 });
    stage.expect(NO_RESULT);
    stage.expect(REFUSED);
    const open = (section) => page.getByRole('dialog').getByText(section).click();
    await hub.open('admin', '#/checks');
    await button('Add check').click();
    await field('Address').fill(`http://${target}/slow`);
    await field('Name').fill('queue');
    await open('Options');
    await field('Slow response threshold').fill('10ms');
    await field('Failures before an alert').fill('50');
    await field('Certificate alert (days left)').fill('14');
    await button('Add JSON condition').click();
    await field('JSON field').fill('jobs');
    await control('combobox', 'Condition').selectOption('is longer than');
    await field('Value').fill('many');
    await button('Save').click();
    await shows('enter a whole number');
    assert.equal(await field('JSON field').getAttribute('aria-invalid'), 'true');
    await field('Value').fill('1');
    await stage.isAccessible('check-options-phone');
    await button('Save').click();
    await page.locator('.head[data-verdict="up"]').getByText('Slow', { exact: true }).waitFor();
    await shows('slower than 10ms');
    await page.setViewportSize({ width: 1280, height: 1100 });
    await stage.picture('check-slow');

    await choose('queue', 'Edit…');
    await open('Options');
    await stage.picture('check-options');
    await field('Value').fill('2');
    await button('Save').click();
    await verdict('down');
    await shows(/JSON field jobs has the wrong length, .* \(failure \d of 50 before an alert\)/);

    await choose('queue', 'Edit…');
    await open('Request and connection');
    await field('Proxy').fill(`http://ada:hunter2@${target}`);
    await stage.picture('check-request');
    await button('Save').click();
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
    const { proxy, json } = (await stored('checks')).check.queue;
    assert.deepEqual(proxy, { hidden: true, hint: `http://…@${target}`, is_masked: true });
    assert.deepEqual(json, [{ path: 'jobs', length: { above: '2' } }]);

    await choose('queue', 'Edit…');
    await control('radio', 'TLS').check();
    await field('Address').fill(target);
    await open('Options');
    await control('combobox', 'STARTTLS').selectOption('IMAP');
    await button('Save').click();
    await shows('Enter this again');
    await page.getByRole('button', { name: /: Proxy$/ }).click();
    await button('Save').click();
    await until(async () => (await stored('checks')).check.queue.starttls === 'imap');
    await set('checks', ['check', 'queue'], null);
    await stage.useNewPage();
  });

  it('lists the checks of both files on a phone, and shows an error at its field', async () => {
    const page = await stage.useNewPage({ width: 390 });
    stage.expect(REFUSED);
    stage.expect(NO_RESULT);
    hub.file('checks.toml', `[check.own]\nurl = "tcp://${target}"\n`);
    await until(async () => (await hub.api('admin', 'GET', 'checks/own')).status === 200);
    await hub.open('admin', '#/settings?tab=checks');
    const own = page.locator('[data-check="own"]');
    await own.getByText('from checks.toml').waitFor({ state: 'attached' });
    await button('Actions for own').click();
    assert.deepEqual(await page.locator(':popover-open button').allInnerTexts(), [
      'Duplicate…',
      'Silence…',
      'Plan maintenance…',
    ]);
    await page.keyboard.press('Escape');
    await stage.isAccessible('settings-checks-phone');
    const size = page.viewportSize();
    const views = page.getByRole('banner').getByRole('navigation');
    for (const width of [360, size.width]) {
      await page.setViewportSize({ ...size, width });
      assert.equal(await views.evaluate((nav) => nav.scrollWidth - nav.clientWidth), 0);
    }
    await page.getByRole('button', { name: 'More views' }).click();
    await page.getByRole('button', { name: 'Switch to the dark theme' }).click();
    await page.getByRole('button', { name: 'More views' }).click();
    await page.getByRole('button', { name: 'Switch to the light theme' }).click();
    assert.ok((await overflow(page)) <= 0);

    await button('Add check').click();
    await control('radio', 'TCP').check();
    await field('Address').fill('127.0.0.1');
    await field('Name').fill('OWN');
    await button('Save').click();
    await shows('the port is missing');
    assert.equal(await field('Address').getAttribute('aria-invalid'), 'true');
    await stage.picture('add-check-phone');
    await field('Address').fill(target);
    await button('Save').click();
    await page.getByText('ID: own-2').waitFor();
  });

  it('keeps Save in sight, and asks before Escape or going back discards input', async () => {
    const page = await stage.useNewPage({ width: 390 });
    await page.setViewportSize({ width: 390, height: 600 });
    await hub.open('admin', '#/settings?tab=files');
    await control('navigation', 'Main')
      .getByRole('link', { name: /^Checks/ })
      .click();
    await button('Add check').click();
    await page.getByRole('dialog').getByText('Options').click();
    await field('Address').fill(target);
    const { y, height } = await button('Save').boundingBox();
    assert.ok(y + height <= 600);
    for (const shown of ['Keep editing', 'Save', 'Keep editing', 'Save']) {
      await page.keyboard.press('Escape');
      await button(shown).waitFor();
    }
    await page.evaluate(() => history.back());
    await button('Discard').click();
    await control('heading', 'Settings files').waitFor();
  });

  job(stage, 'chooses what the status page shows', 4, async (hands) => {
    const [subject, name] = hands.way === 'mouse' ? ['web', 'Shop'] : ['hub', 'Office'];
    await addFailingCheck();
    if (hands.way === 'mouse') assert.equal((await fetch(`${hub.url}status/`)).status, 404);
    await openStatusSettings(hands, 'admin');
    await shows('Selected entries become public');
    await hands.use(stage.page.getByRole('checkbox', { name: subject }));
    await hands.type(control('group', subject).getByLabel('Public name'), name);
    await hands.use(button('Publish'));
    await control('link', `${hub.url}status/`).waitFor();
    await until(async () => (await published()).entries?.at(-1).name === name);
    await stage.page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await button(`Copy badge: ${name}`).click();
    await shows('The badge is copied');
    const [, badge] = /\((.*?)\)/.exec(
      await stage.page.evaluate(() => navigator.clipboard.readText()),
    );
    assert.match(await (await fetch(badge)).text(), new RegExp(`<svg.*${name}`, 's'));
    if (hands.way === 'mouse') await stage.isAccessible('settings-status', { inBothThemes: true });
  });

  job(stage, 'posts a note on an incident', 4, async (hands) => {
    const notes = async () => (await published()).incidents.flatMap((one) => one.notes);
    await set(
      'status',
      ['show'],
      [
        { check: 'web', name: 'Shop' },
        { host: 'hub', name: 'Office' },
      ],
    );
    await until(async () => (await published()).incidents.some((one) => !one.until_ms));
    const text = `${HOSTILE} by ${hands.way}`;
    await openStatusSettings(hands, 'operator');
    await hands.use(button('Post a note'));
    await stage.page.getByRole('radio', { name: /^Shop: down since/, checked: true }).waitFor();
    await hands.type(field('Note'), text);
    if (hands.way === 'mouse') await stage.isAccessible('post-note');
    await hands.use(button('Post'));
    await stage.page.getByRole('listitem').getByText(text).waitFor();
    await until(async () => (await notes()).some((note) => note.text === text));
    assert.equal(await stage.page.getByRole('checkbox').count(), 0);
  });

  it('withdraws an incident with its notes, and restores it', async () => {
    const page = await stage.useNewPage({ width: 390 });
    const { id } = (await published()).incidents.find((one) => one.notes.length > 0);
    const mentions = async () => {
      const texts = ['', 'status.json', 'feed.atom'].map(async (path) =>
        (await fetch(`${hub.url}status/${path}`)).text(),
      );
      return (await Promise.all(texts)).filter(
        (it) => it.includes(id) || it.includes('by keyboard'),
      );
    };
    const row = page.locator(`[data-incident="${id}"]`);
    await hub.open('operator', '#/settings?tab=status');
    await row.getByRole('button', { name: /^Withdraw Shop: down since/ }).click();
    await row.locator('button:focus', { hasText: 'Restore' }).waitFor();
    await until(async () => (await mentions()).length === 0);
    assert.equal((await published()).state, 'down');
    await stage.picture('withdrawn-incident-phone');
    assert.ok((await overflow(page)) <= 0);

    await page.reload();
    await row.getByRole('button', { name: /^Restore Incident at/ }).click();
    await until(async () => (await mentions()).length === 3);
  });

  it('adds a note to the incident beside which it is asked for', async () => {
    const { id } = (await published()).incidents.at(-1);
    await hub.open('operator', '#/settings?tab=status');
    const row = stage.page.locator(`[data-incident="${id}"]`);
    await row.getByRole('button', { name: /^Add note/ }).click();
    await stage.page.getByLabel('Note', { exact: true }).fill('It was the disk.');
    await button('Post').click();
    const notes = async () => (await published()).incidents.find((one) => one.id === id).notes;
    await until(async () => (await notes()).some(({ text }) => text === 'It was the disk.'));
  });

  it('moves notes with a renamed entry, and refuses a name twice at its field', async () => {
    const page = await stage.useNewPage({ width: 390 });
    stage.expect(REFUSED);
    await hub.open('admin', '#/settings?tab=status');
    const name = (subject) => control('group', subject).getByLabel('Public name');
    await name('hub').fill('shop');
    await button('Publish').click();
    await name('hub').and(page.locator('[aria-invalid="true"]')).waitFor();
    await name('web').fill('Store');
    await button('Publish').click();
    await shows('Saved');
    const subjects = (await stored('status')).note.flatMap(({ about }) => about);
    assert.deepEqual([...new Set(subjects)], ['Store']);
    await stage.picture('settings-status-phone-whole', { fullPage: true });
    assert.ok((await overflow(page)) <= 0);
  });

  it('publishes a display name and a logo, and removes the logo', async () => {
    const { page } = stage;
    const served = async () => (await fetch(`${hub.url}status/`)).text();
    const upload = (name, text) =>
      page.locator('[type="file"]').setInputFiles(hub.file(name, text));
    await hub.open('admin', '#/settings?tab=status');
    await page.getByRole('checkbox', { name: '商店' }).check();
    await upload('broken.png', 'no image');
    await shows('“broken.png” is not a readable image');
    const circle = '<circle cx="5" cy="5" r="5" />';
    await upload(
      'logo.svg',
      `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 10 10">${circle}</svg>`,
    );
    await control('img', 'Preview of the logo').waitFor();
    await button('Publish').click();
    await until(async () => (await served()).includes('src="data:image/png;base64,'));
    const { name, group } = (await stored('status')).show.at(-1);
    assert.deepEqual([name, group], ['商店', 'Shops']);
    await button('Remove logo').click();
    await button('Publish').click();
    await until(async () => !(await served()).includes('data:image/png'));
  });
});
