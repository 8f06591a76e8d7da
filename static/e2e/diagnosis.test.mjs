/**
 * Tests the page of a single alert, with a real observer. The ntfy server is a mock on loopback.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { before, describe } from 'node:test';
import { Publisher } from './bus.mjs';
import { brokerUrl, it, journey, overflow, startAll, until, useStage } from './harness.mjs';
import { measureOf } from './hosts.mjs';
import { PASSWORD, useHub, USERS } from './settings.mjs';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const SECRET = 'password=swordfish';
const LOG_LINES = [`connecting to db with ${SECRET}`, '<b>fatal</b>: the repository is locked'];
const CRASHED = {
  name: 'app',
  state: 'failed',
  text: 'exited with status 3',
  investigate: 'docker logs app',
  log_lines: LOG_LINES,
};

const rules = (phone) => `
page_url = "http://hub.example/"
[default]
cpu = { raise = 90, clear = 70, hold = "0s", clear_hold = "0s" }
states.container.hold = "0s"
states.smart.hold = "0s"
lists.ups.hold = "0s"
flapping = { changes = 20, memory = "26h" }
[host.hub]
paused = true
[reaction.phone]
type = "ntfy"
url = "${phone}"
per_alert = true
[[route]]
to = ["phone"]
where = "resource=container:app"
group = "0s"
`;

describe('the view of an alert', () => {
  const stage = useStage();
  const calls = [];
  let phone;
  let publisher;
  const hub = useHub(stage, async () => {
    const server = createServer(async (request, response) => {
      calls.push({ link: request.headers.click, body: await text(request) });
      response.end();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    stage.keep({ stop: async () => server.close() });
    phone = `http://127.0.0.1:${server.address().port}/topic`;
    return {
      brokerUrl: brokerUrl('diagnosis'),
      rules: hub.file('rules.toml', rules(phone)),
      args: ['--host', 'hub', '--state', 'memory'],
    };
  });

  const list = (kind, item_title, ...items) => ({ kind, item_title, every_ms: HOUR_MS, items });
  const send = (host, fields) =>
    publisher.measures([
      [host, measureOf(host, { interval_ms: HOUR_MS, timestamp_ms: Date.now(), ...fields })],
    ]);
  const get = async (path) => (await hub.api('admin', 'GET', path)).body;
  const control = (role, name) => stage.page.getByRole(role, { name, exact: true });
  const action = (name) => control('button', new RegExp(`^${name}: `));
  const shows = (words) => stage.page.getByText(words, { exact: true }).waitFor();
  const hasState = (hasText) =>
    stage.page.locator('article dl [role=status]', { hasText }).waitFor();

  async function alertOf(host, resource, fits = Boolean) {
    let alert;
    await until(async () => {
      [alert] = (await get(`alerts?host=${host}&resource=${resource}`)).alerts;
      return fits(alert);
    });
    return alert;
  }

  before(async () => {
    publisher = stage.keep(await Publisher.connect(brokerUrl('diagnosis')));
    for (let minutes = 30; minutes > 0; minutes -= 1) {
      await send('web-1', {
        timestamp_ms: Date.now() - minutes * MINUTE_MS,
        cpu_percentage: 11 + (minutes % 3),
        lists: [list('container', 'Container', { name: 'app', state: 'ok' })],
      });
    }
    await send('web-1', {
      cpu_percentage: 97,
      load_average: [3, 1, 1],
      lists: [list('container', 'Container', CRASHED)],
    });
    await alertOf('web-1', 'container:app');
    await until(async () =>
      (await get('hosts/web-1/changes')).metrics?.some(({ peak }) => peak === 97),
    );
  });

  journey('opens from a notification after sign-in, with the cause in sight', async () => {
    stage.expect(/status of 401/);
    const page = await stage.useNewPage({ width: 390, height: 700 });
    await until(() => calls.length > 0);
    assert.ok(!calls[0].body.includes(SECRET));
    await page.goto(hub.url + new URL(calls[0].link).hash);
    await page.getByLabel('Name', { exact: true }).fill(USERS.operator);
    await page.getByLabel('Password', { exact: true }).fill(PASSWORD);
    await page.keyboard.press('Enter');
    await control('heading', 'Container app failed').waitFor();
    assert.equal(await page.locator('pre').textContent(), LOG_LINES.join('\n'));
    const { y, height } = await page.locator('pre').boundingBox();
    assert.ok(y + height < 700);
    await shows('docker logs app');
    await shows(/phone: alert delivered/);
    await control('rowheader', 'postgres').waitFor();
    await page.locator('[data-moved=cpu]', { hasText: /12\.0%.*→ 97\.0%/ }).waitFor();
    await stage.isAccessible('alert-390', { inBothThemes: true });
    await stage.picture('alert-390-whole', { fullPage: true });
    assert.ok((await overflow(page)) <= 0);
    await action('Acknowledge').click();
    await control('button', 'Acknowledge').click();
    await hasState(`Acknowledged by ${USERS.operator}`);

    await page.setViewportSize({ width: 1280, height: 800 });
    await control('link', 'web-1: CPU at 97%').click();
    await action('Edit threshold').waitFor();
    await control('link', 'web-1: Container app failed').waitFor();
    await shows('During the alert · CPU was at 97%');
    await stage.picture('alert', { fullPage: true });
    await control('link', 'All charts at that time').click();
    await page.locator('.host [data-moved=cpu]').waitFor();
    await stage.picture('host-changes', { fullPage: true });
  });

  it('counts episodes, and shows no failure between them', async () => {
    const { page } = stage;
    const isFailing = (alert) => alert !== undefined && !alert.progress?.recurrence?.ended_ms;
    // An episode must last five seconds, by the host's clock.
    let atMs = Date.now() - 48_000;
    const sample = (cpu) => send('db-1', { cpu_percentage: cpu, timestamp_ms: (atMs += 6_000) });
    for (const cpu_percentage of [97, 5, 97, 5, 97, 5, 97]) {
      await sample(cpu_percentage);
      await alertOf('db-1', 'cpu', (alert) => isFailing(alert) === cpu_percentage > 90);
    }
    const [ended] = (await get('alerts?host=db-1&state=cleared')).alerts;
    await hub.open('operator', `#/alerts/${ended.id}`);
    await hasState('Recovered');
    await page.locator('dt:text("Ended") + dd', { hasText: 'lasted' }).waitFor();
    await control('link', 'This problem has returned: open its active alert').click();
    await hasState(/Failing now · 4 times since/);
    await sample(5);
    await hasState(/Not failing now · 4 times since/);
    await until(async () => (await page.locator('.episodes a').count()) === 3);
    await shows(
      /^(Alerts that started or recurred in this range|No other alert started in this range\.)$/,
    );
    assert.equal(await page.locator('.others a', { hasText: 'db-1' }).count(), 0);
    await stage.picture('alert-recurring', { fullPage: true });
    await control('link', 'All alerts').click();
    await page.locator('[data-alert]', { hasText: /4 times since.*Not failing now/s }).waitFor();
    await stage.picture('alerts-recurring');
    await hub.open('viewer', '#/wall');
    await shows(/not failing now, 4 times since/);
    await page.locator('[data-host=db-1][data-status=ok]').waitFor();
    await stage.picture('wall-recurring');
  });

  it('has its whole state and its actions on a phone', async () => {
    const page = await stage.useNewPage({ width: 390, height: 700 });
    const { id } = await alertOf('db-1', 'cpu');
    await hub.api('operator', 'POST', `alerts/${id}/acknowledgement`, {});
    await hub.open('operator', '#/alerts?host=db-1');
    const state = page.locator('.state', { hasText: 'Not failing now · Acknowledged by' });
    assert.ok(await state.evaluate((one) => one.scrollWidth <= one.clientWidth));
    await action('More actions').click();
    await action('Silence').click();
    await control('dialog', 'Silence notifications').waitFor();
    await page.setViewportSize({ width: 1280, height: 800 });
  });

  journey('dismisses a missing drive, and stops alerting on an unknown list', async () => {
    const drives = ['A1', 'B2'].map((name) => ({ name, state: 'failed', missing: true }));
    const ups = list('ups', 'UPS');
    await send('nas', { lists: [{ ...ups, items: [{ name: 'rack', state: 'ok' }] }] });
    await until(async () => (await get('hosts/nas')).lists?.length > 0);
    // The list needs the columns that the real collector describes, as they give drives a table of
    // their own.
    const columns = [{ name: 'temperature' }, { name: 'wear' }];
    const lists = [
      { ...list('smart', 'Drive', ...drives), columns },
      { ...ups, error: 'connection refused' },
    ];
    await send('nas', { lists });
    for (const [resource, name, submit] of [
      ['smart:A1', 'Dismiss', 'Dismiss'],
      ['list:ups', 'Stop alerting on this', 'Stop alerting'],
    ]) {
      await hub.open('operator', `#/alerts/${(await alertOf('nas', resource)).id}`);
      await action(name).click();
      await control('button', submit).click();
      await control('button', 'Undo').waitFor();
      // The changed rules apply to the next list.
      await until(async () => {
        await send('nas', { lists });
        return (await get(`alerts?host=nas&resource=${resource}`)).alerts.length === 0;
      });
      await hasState(name === 'Dismiss' ? 'Dismissed' : 'Rule removed');
    }
    await hub.open('operator', '#/hosts/nas?tab=lists');
    await control('button', 'Dismiss: B2').click();
    await control('button', 'Dismiss').waitFor();
    await stage.isAccessible('dismiss');
    await control('button', 'Dismiss').click();
    await until(
      async () => (await stage.page.locator('[data-list=smart] [data-item]').count()) === 0,
    );
    await hub.open('operator', '#/settings?tab=changes');
    await shows('Dismissed A1 on nas as removed on purpose.');
    await shows('Stopped alerting on missing “ups” data on nas.');
  });

  it('works without history', async () => {
    const rules = hub.file('low.toml', 'default.memory = { raise = 0.1, hold = "0s" }');
    const server = stage.use(await startAll({ rules, args: ['--history', 'off'] }));
    await stage.page.goto(`${server.url}#/alerts?resource=memory`);
    await control('link', /^Memory at/).click();
    await shows('History is off, so there are no earlier values to compare.');
    await shows('No notification was delivered');
    assert.equal(await stage.page.locator('.episodes').count(), 0);
    await stage.page.locator('[data-chart=memory]').waitFor();
    await stage.picture('alert-without-history');
  });

  it('stores the delay, log lines and summary of a channel', async () => {
    const field = (name) => stage.page.getByLabel(name, { exact: true });
    await hub.open('admin', '#/settings?tab=notifications&show=new');
    await field('Topic URL').fill(phone);
    await field('Alerts to send').selectOption('Only when a host or check is down');
    await stage.page.getByText('More options').click();
    await field('Escalation delay (minutes)').fill('15');
    await control('checkbox', 'Include the last log lines of failures').check();
    await field('Summary report').selectOption('weekly');
    await control('button', 'Save').click();
    await control('button', 'Actions for ntfy').click();
    await control('button', 'Edit ntfy').click();
    await field('Send the summary at').fill('07:30');
    await stage.isAccessible('notification-extras');
    await control('button', 'Save').click();
    await shows(/after 15 min · Includes log lines · Summary every Monday at 07:30/);
    assert.deepEqual((await get('settings/rules')).page.route, [
      { to: ['ntfy'], where: 'kind=down', after: '15m' },
    ]);
  });
});
