/**
 * Tests setting up notification channels in the dashboard. The push service and the mail server are
 * mocks on loopback.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTcpServer } from 'node:net';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { before, describe } from 'node:test';
import { job } from './actions.mjs';
import { it, journey, overflow, until, useStage } from './harness.mjs';
import { useHub } from './settings.mjs';

const SERVICES = JSON.parse(
  readFileSync(new URL('../src/lib/notifications/services.json', import.meta.url), 'utf8'),
);
const SETTINGS = '#/settings?tab=notifications';
const REFUSED = /status of 400/;
const PRIVATE = 'text-of-the-answer';

const RULES = `
[default]
disk.enabled = false
[reaction.journal]
type = "log"
[reaction.script]
type = "exec"
command = ["/bin/sh", "-c", ": key-of-the-script"]
[[route]]
to = ["journal"]
stop = true
`;

/** An SMTP server that accepts every email, and adds its lines to `lines`. */
const mailServer = (lines) =>
  createTcpServer((socket) => {
    let isData = false;
    socket.on('error', () => undefined).write('220 mock\r\n');
    createInterface({ input: socket }).on('line', (line) => {
      lines.push(line);
      if (isData && line !== '.') return;
      isData = line === 'DATA';
      socket.write(isData ? '354 go on\r\n' : '250 ok\r\n');
    });
  });

describe('notifications in the settings', () => {
  const stage = useStage();
  const hub = useHub(stage, () => ({
    rules: hub.file('rules.toml', RULES),
    args: ['--host', 'hub', '--label', 'role=db'],
  }));
  const calls = [];
  const mail = [];
  let phone;
  let mailPort;

  async function listen(server) {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    stage.keep({ stop: async () => server.close() });
    return server.address().port;
  }

  before(async () => {
    const server = createServer(async (request, response) => {
      calls.push({ url: request.url, headers: request.headers, body: await text(request) });
      response.writeHead(request.url.startsWith('/locked') ? 401 : 200).end(PRIVATE);
    });
    phone = `http://127.0.0.1:${await listen(server)}`;
    mailPort = await listen(mailServer(mail));
  });

  const control = (role, name) => stage.page.getByRole(role, { name, exact: true });
  const button = (name) => control('button', name);
  const field = (name) => stage.page.getByRole('dialog').getByLabel(name, { exact: true });
  const shows = (words) => stage.page.getByText(words).first().waitFor();
  const row = (name) => stage.page.locator(`[data-notification="${name}"]`);
  const callsOf = (path) => calls.filter(({ url }) => url.startsWith(path));
  const rules = async () => (await hub.api('admin', 'GET', 'settings/rules')).body;

  async function set(edits) {
    const changes = Object.entries(edits).map(([path, value]) => ({
      path: path.split('.'),
      value,
    }));
    const response = await hub.api('admin', 'POST', 'settings/rules/changes', { edits: changes });
    assert.equal(response.status, 200, JSON.stringify(response.body));
  }

  journey('sets up, tests and removes the heartbeat, and never shows its URL', async () => {
    await hub.open('admin', SETTINGS);
    await control('link', 'Set up heartbeat').click();
    const test = () => stage.page.getByRole('dialog').getByRole('button', { name: 'Test' }).click();
    await field('Heartbeat URL').fill(`${phone}/locked/beat-key`);
    await test();
    await shows('Test failed: the server responded 401');
    await field('Heartbeat URL').fill(`${phone}/beat-key`);
    await test();
    await shows('Test sent');
    await stage.isAccessible('heartbeat');
    await button('Save').click();
    await shows(`The hub calls ${phone} while`);
    await until(() => callsOf('/beat-key').length === 2);
    for (const path of ['', '/changes']) {
      const { body } = await hub.api('admin', 'GET', `settings/rules${path}`);
      assert.doesNotMatch(JSON.stringify(body), /beat-key/);
    }
    assert.equal((await hub.change('operator', 'rules', ['heartbeat'], null)).status, 403);

    await control('link', 'Edit heartbeat').click();
    await button('Remove saved value: Heartbeat URL').click();
    await button('Save').click();
    await control('link', 'Set up heartbeat').waitFor();
    assert.equal((await rules()).page.heartbeat, undefined);
  });

  it('can only test a heartbeat of the rules file', async () => {
    hub.file('rules.toml', `${RULES}[heartbeat]\nurl = "${phone}/of-the-file"`);
    await until(() => callsOf('/of-the-file').length === 1);
    await hub.open('admin', `${SETTINGS}&show=heartbeat`);
    await stage.page.getByRole('dialog').getByRole('button', { name: 'Test' }).click();
    await shows('Test sent');
    assert.equal(callsOf('/of-the-file').length, 2);
    const change = await hub.change('admin', 'rules', ['heartbeat', 'proxy'], phone);
    assert.match(change.body.error, /the rules file has a heartbeat/);
    hub.file('rules.toml', RULES);
    await until(async () => (await rules()).own.heartbeat === undefined);
  });

  job(stage, 'sets up, tests and narrows a notification', 6, async (hands) => {
    await set({ reaction: null, route: null });
    await hub.open('admin');
    await hands.use(control('link', 'Settings'));
    await hands.use(button('Add channel'));
    await hands.choose(field('Type'), 'Gotify');
    await hands.type(field('Server URL'), `${phone}/${hands.way}`);
    await hands.type(field('Application token'), 'secret-token');
    await hands.choose(field('Alerts to send'), 'Only when a host or check is down');
    await hands.use(button('Test'));
    await shows('Test sent');
    assert.equal(callsOf(`/${hands.way}/message`)[0].headers['x-gotify-key'], 'secret-token');
    assert.equal((await rules()).page.reaction, undefined, 'a test saves nothing');
    await hands.use(button('Save'));
    await row('gotify').getByText('Receives alerts about hosts and checks that are down').waitFor();
    await row('gotify').getByText('no alert sent yet').waitFor();
    assert.doesNotMatch(JSON.stringify(await rules()), /secret-token|key-of-the-script/);
  });

  it('sends a real alert of a label to the phone, and its end when the host is paused', async () => {
    await hub.open('admin', `${SETTINGS}&show=new`);
    await field('Topic URL').fill(`${phone}/topic`);
    await stage.page.getByText('Applies to').click();
    await field('Find a host, label, check or group').fill('colour=blue');
    await shows('No host, label, check or group is called “colour=blue”.');
    await field('Find a host, label, check or group').fill('role:db');
    await stage.picture('notification-form');
    await button('Save').click();
    await row('ntfy').getByText('hosts with role=db').waitFor();
    const { route } = (await rules()).page;
    await set({
      'reaction.locked': { type: 'ntfy', url: `${phone}/locked` },
      'reaction.other': { type: 'ntfy', url: `${phone}/other` },
      route: [...route, { to: ['locked'] }, { to: ['other'], where: 'labels.role=web' }].map(
        (one) => ({ ...one, group: '0s' }),
      ),
      'host.hub.memory': { raise: 0.1, hold: '0s' },
    });
    const about = (pattern) => callsOf('/topic').find(({ body }) => pattern.test(body));
    await until(() => about(/memory on hub/i));
    assert.ok(about(/memory on hub/i).headers.click.startsWith(hub.url));

    await stage.page.reload();
    await row('ntfy').getByText('delivered').waitFor();
    await row('locked').getByText('responded 401 Unauthorized').waitFor();
    await until(async () => /401/.test(JSON.stringify(await hub.api('admin', 'GET', 'alerts'))));
    for (const path of ['alerting', 'alerts']) {
      const { body } = await hub.api('admin', 'GET', path);
      assert.match(JSON.stringify(body), /401/, path);
      assert.doesNotMatch(JSON.stringify(body), new RegExp(PRIVATE), path);
    }
    assert.ok(!callsOf('/other').some(({ body }) => /memory/i.test(body)));
    await stage.isAccessible('notifications');

    await set({ 'host.hub.paused': true });
    await until(() => about(/paused, and will not be monitored/));
    await hub.open('viewer', '#/host/hub');
    await stage.page.locator('[data-rules-summary]').getByText('paused').waitFor();
  });

  it('has a form that reaches each service', async () => {
    await hub.open('admin', `${SETTINGS}&show=new`);
    await stage.page.getByRole('dialog').getByText('More options', { exact: true }).click();
    for (const { type, name, fields } of SERVICES.filter((one) => one.type !== 'email')) {
      await field('Type').selectOption({ label: name });
      for (const { key, label, example, optional } of fields) {
        // Each service gets the address of the mock, also where the address is optional.
        if (key === 'url') await field(label).fill(`${phone}/each/${type}`);
        else if (!optional) await field(label).fill(example);
      }
      assert.ok(fields.some(({ key }) => key === 'url'));
      await button('Test').click();
      await shows('Test sent');
      assert.notEqual(callsOf(`/each/${type}`).length, 0, type);
    }
    assert.match(JSON.parse(callsOf('/each/mattermost')[0].body).text, /^```\n/);
    await stage.page.setViewportSize({ width: 390, height: 800 });
    await field('Type').selectOption({ label: 'Email' });
    await field('To').fill('a@example.com, b@example.com');
    await field('From').fill('hub@example.com');
    await field('SMTP server').fill('127.0.0.1');
    await field('Port').fill(String(mailPort));
    await field('Encryption').selectOption('none');
    await button('Test').click();
    await shows('Test sent');
    assert.equal(mail.filter((line) => line.startsWith('RCPT')).length, 2);
    await stage.picture('notification-form-390');
    await button('Cancel').click();
    await button('Discard').click();
    assert.ok((await overflow(stage.page)) <= 0);
    await stage.picture('notifications-390');
  });

  it('shows errors at their fields, and sends no stored secret to a new address', async () => {
    stage.expect(REFUSED);
    await set({ 'reaction.edited': { type: 'gotify', url: `${phone}/old`, token: 'stored' } });
    await hub.open('admin', SETTINGS);
    await button('Actions for edited').click();
    await button('Edit edited').click();
    await button('Test').click();
    await shows('Test sent');
    assert.equal(callsOf('/old')[0].headers['x-gotify-key'], 'stored');

    const isInvalid = (name) => field(name).and(stage.page.locator('[aria-invalid="true"]'));
    await field('Server URL').fill(`${phone}/locked-new`);
    await button('Test').click();
    await isInvalid('Application token').waitFor();
    assert.deepEqual(callsOf('/locked-new'), []);
    await field('Application token').fill('two words');
    await button('Test').click();
    await shows(/^A token or key cannot contain spaces/);
    await field('Application token').fill('new');
    await button('Test').click();
    await shows(/^Test failed: the server responded 401 Unauthorized; check the token; it must be/);
    await field('Alerts to send').selectOption('filter');
    await field('Filter').fill('levl=HIGH');
    await button('Save').click();
    await isInvalid('Filter').waitFor();
    await button('Cancel').click();
    await button('Discard').click();

    await button('Actions for edited').click();
    await button('Remove edited').click();
    await row('edited').waitFor({ state: 'detached' });
    await button('Undo').click();
    await button('Test edited').click();
    await row('edited').getByText('Test sent').waitFor();
  });
});
