/** Tests adding, renaming, removing, pausing, silencing and labelling hosts, with a real broker. */

import assert from 'node:assert/strict';
import { before, describe } from 'node:test';
import { job } from './actions.mjs';
import { connectPublisher } from './demo/nats.mjs';
import { it, overflow, until, useStage } from './harness.mjs';
import { measureOf, VERSION } from './hosts.mjs';
import { fetchInstaller, install, startNats, startServing } from './installing-hub.mjs';
import { useHub } from './settings.mjs';

const FLEET = '#/?show=table';
/**
 * The dialogs and lists that are checked for accessibility. The other screens are only states of
 * these.
 */
const SCANNED = ['add', 'labels', 'list', 'upgrade', 'remove'];
const EDIT = 'Edit name, labels and note…';

describe('host management', () => {
  const stage = useStage();
  let brokerUrl;
  const hub = useHub(stage, async (hub) => {
    brokerUrl = await startNats(stage, hub);
    const command = ['--add-host-command', 'sudo resources host add'];
    const args = ['--host', 'own', '--state', 'memory', ...command];
    return { brokerUrl, rules: hub.file('rules.toml', ''), args };
  });
  before(async () => {
    stage.keep(await startServing(hub, brokerUrl));
  });

  const trackers = new Map();
  const button = (name, within = stage.page) => within.getByRole('button', { name, exact: true });
  const dialog = () => stage.page.getByRole('dialog');
  const row = (host) => stage.page.locator(`[role="row"][data-host="${host}"]`);
  const line = (within = dialog()) => within.locator('code').first().textContent();
  const pageOf = async (part) => (await hub.api('admin', 'GET', `settings/${part}`)).body.page;

  /** Goes from the table of hosts to the open menu of `host`, in two actions. */
  async function openActions(hands, host, role = 'operator') {
    await hub.open(role, `${FLEET}&selected=${host}`);
    await row(host).waitFor();
    const grid = stage.page.getByRole('grid', { name: 'Hosts' });
    await hands.use(hands.way === 'mouse' ? row(host).getByRole('link', { name: host }) : grid);
    await hands.use(button(`Actions for ${host}`));
  }

  /**
   * Checks the screen: at desktop size in the mouse test, and at phone size in the keyboard test.
   */
  async function looksRight(hands, name) {
    if (hands.way === 'keyboard') await stage.page.setViewportSize({ width: 390, height: 800 });
    await stage.picture(`machines-${name}-${hands.way}`);
    if (hands.way === 'mouse' && SCANNED.includes(name))
      await stage.isAccessible(`machines-${name}`);
    assert.ok((await overflow(stage.page)) <= 0);
  }

  job(stage, 'adds a host and opens it', 2, async (hands) => {
    const host = `new-${hands.way}`;
    await hub.open('admin', FLEET);
    await hands.use(button('Add host'));
    await dialog().getByText('Waiting for the host').waitFor();
    assert.equal(await button('Copy', dialog()).count(), 1);
    const [, port] = /:(\d+)\//.exec(await line());
    await dialog().locator('[data-ports]').getByText(`${port}/tcp`).waitFor();
    await button('Docker').click();
    assert.match(await line(), /\/docker" \| sudo sh$/);
    await button('macOS').click();
    assert.match(await line(), /\/launchd" \| sudo sh$/);
    await button('Windows').click();
    await dialog().getByText('PowerShell as administrator').waitFor();
    await looksRight(hands, 'add');
    assert.ok(await dialog().evaluate((one) => one.scrollWidth <= one.clientWidth));
    await button('Linux').click();
    await fetchInstaller(await line(), 'own');
    await dialog().getByText('The hub refused a host').waitFor();
    const script = await fetchInstaller(await line(), host);
    await dialog().getByText(`${host} has downloaded the installer`).waitFor();
    trackers.set(hands.way, stage.keep(await install(hub, script)));
    await hands.use(dialog().getByRole('link', { name: `Open ${host}` }));
    await dialog().waitFor({ state: 'detached' });
    await stage.page.getByRole('heading', { name: host, exact: true }).waitFor();
  });

  job(stage, 'gives a host labels and a note', 4, async (hands) => {
    await openActions(hands, `new-${hands.way}`);
    await hands.use(button(EDIT));
    await dialog().getByText('Set by the tracker: from=tracker').waitFor();
    await hands.type(dialog().getByRole('textbox', { name: 'Labels' }), 'role = web\nprod');
    await hands.type(dialog().getByRole('textbox', { name: 'Note' }), '<b>Ask</b> Ada');
    await looksRight(hands, 'labels');
    await hands.use(button('Save'));
    await stage.page.getByRole('note').getByText('<b>Ask</b> Ada').waitFor();
    await stage.page.getByText('role=web').waitFor();
    await stage.page.getByText('prod', { exact: true }).waitFor();
  });

  job(stage, 'silences a host', 4, async (hands) => {
    const host = `new-${hands.way}`;
    await openActions(hands, host);
    await hands.use(button('Silence…'));
    await hands.use(dialog().locator('[type="submit"]'));
    await until(async () => {
      const { silences } = (await hub.api('viewer', 'GET', 'silences')).body;
      return silences.some((one) => one.host === host && one.resource === undefined);
    });
  });

  job(stage, 'pauses a host', 3, async (hands) => {
    const host = `new-${hands.way}`;
    await openActions(hands, host);
    await hands.use(button('Pause alerts'));
    await stage.page.getByText('Alerts are paused').waitFor();
    await looksRight(hands, 'paused');
    await hub.open('link', FLEET);
    await row(host).getByText('Paused').waitFor();
    assert.equal(await row(host).getAttribute('data-status'), 'paused');
  });

  job(stage, 'renames a host with its settings', 5, async (hands) => {
    const [former, host] = [`new-${hands.way}`, `shop-${hands.way}`];
    await openActions(hands, former, 'admin');
    stage.expect(/status of 404/);
    await hands.use(button(EDIT));
    await hands.use(button('Change host name…'));
    await hands.type(dialog().getByRole('textbox', { name: 'New host name' }), host);
    await hands.use(button('Get command'));
    const script = await fetchInstaller(await line(), former);
    await trackers.get(hands.way).stop();
    stage.keep(await install(hub, script));
    await dialog().getByText(`${host} is online`).waitFor();
    await until(async () => (await pageOf('hosts')).host[host] !== undefined);
    await stage.page.keyboard.press('Escape');
    await stage.page.getByRole('heading', { name: host, exact: true }).waitFor();
    await stage.page.getByText('Alerts are paused').waitFor();
    await stage.page.getByRole('note').getByText('Ada').waitFor();
    assert.equal((await pageOf('hosts')).host[former], undefined);
  });

  job(stage, 'resumes a host', 3, async (hands) => {
    const host = `shop-${hands.way}`;
    await openActions(hands, host);
    await stage.page.getByText('Alerts are paused').waitFor();
    await hands.use(button('Resume alerts'));
    await stage.page.getByText('Alerts are paused').waitFor({ state: 'detached' });
    assert.equal((await pageOf('rules')).host?.[host]?.paused, undefined);
  });

  it('shows no command for other values, resumes one that waits, and revokes it', async () => {
    stage.expect(/status of 400/);
    await hub.open('admin', '#/settings?tab=machines&show=new');
    const first = await line();
    await dialog().getByText('Options', { exact: true }).click();
    await dialog().getByLabel('Hub address').fill('hub:5670');
    assert.equal(await dialog().locator('code').count(), 0);
    await button('Get command').click();
    await dialog().getByRole('alert').getByText('without a port').waitFor();
    await dialog().getByLabel('Hub address').fill('localhost');
    await dialog().getByLabel('Host name').fill('shop-keyboard');
    await button('Get command').click();
    await dialog().getByRole('alert').getByText('would lose its credentials').waitFor();
    await dialog().getByLabel('Replace the existing host').check();
    await button('Get command').click();
    assert.match(await line(), /https:\/\/localhost:/);
    await assert.rejects(fetchInstaller(first, 'late'));
    const second = await line();
    await button('Close').click();
    await looksRight({ way: 'mouse' }, 'list');
    await looksRight({ way: 'keyboard' }, 'list');
    await button('Add host').click();
    assert.equal(await line(), second);
    assert.ok(await dialog().getByRole('checkbox', { name: 'Replace the existing' }).isChecked());
    await button('Revoke command').click();
    await dialog().getByText('The command was revoked').waitFor();
  });

  it('replaces an abandoned command, but interrupts an installation only on request', async () => {
    const token = await hub.user('token', 'other-admin', '--role', 'admin');
    const installCommand = async () => (await hub.api('admin', 'GET', 'machines')).body.offer;
    await fetch(`${hub.url}api/v1/machines/offers`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}` },
      body: JSON.stringify({ host: 'never', former_host: 'shop-keyboard' }),
    });
    await hub.open('admin', '#/settings?tab=machines&show=new');
    await dialog().getByText('The unused command for shop-keyboard no longer works').waitFor();
    await fetchInstaller(await line(), 'slow');
    await button('Close').click();

    await button('Actions for shop-keyboard').click();
    await button(EDIT).click();
    await button('Change host name…').click();
    await dialog().getByLabel('New host name').fill('never');
    await button('Get command').click();
    await dialog().getByText('The installer is running on slow').waitFor();
    assert.equal((await installCommand()).stage, 'fetched');
    await button('Cancel that installation').click();
    await dialog().getByText('Run this on shop-keyboard').waitFor();
    await button('Revoke command').click();
    await dialog().getByText('The command was revoked').waitFor();
  });

  it('leads to outdated trackers, and ticks them off as they are upgraded', async () => {
    const publisher = stage.use(await connectPublisher(brokerUrl));
    const report = (host, tracker_version) => {
      const fields = { host, timestamp_ms: Date.now(), system: { tracker_version } };
      return publisher.publish('measure', [measureOf(host, fields)]);
    };
    await Promise.all([report('pi', '0.2.0'), report('nas', '0.1.0'), report('next', '99.0.0')]);
    await hub.open('operator', '#/hosts/pi');
    await stage.page.getByText(`Tracker 0.2.0 is older than the hub (${VERSION})`).waitFor();
    await looksRight({ way: 'mouse' }, 'outdated-host');
    await button('Upgrade trackers').click();
    assert.equal(await line(), 'sudo resources host upgrade');

    await hub.open('admin', FLEET);
    const hint = stage.page.getByRole('link', { name: '2 outdated trackers' });
    await hint.waitFor();
    await looksRight({ way: 'keyboard' }, 'outdated-hint');
    await hint.click();
    const entry = (host, within) => within.getByRole('listitem').filter({ hasText: host });
    await entry('nas', stage.page).getByText('Outdated').waitFor();
    await looksRight({ way: 'keyboard' }, 'outdated-list');
    await button('Upgrade trackers').click();
    await dialog().getByText('Run this on each host').waitFor();
    assert.equal(await button('Docker').count(), 0);
    assert.match(await fetchInstaller(await line(), 'pi'), /swap_service/);
    await report('pi', VERSION);
    await entry('pi', dialog()).getByText('Upgraded').waitFor();
    await looksRight({ way: 'keyboard' }, 'upgrade');
    await report('nas', VERSION);
    await dialog().getByText('All trackers are up to date').waitFor();
  });

  it('swaps an upgrade command and an install command only on request', async () => {
    await hub.open('admin', '#/settings?tab=machines');
    await button('Upgrade trackers').click();
    const first = await line();
    await button('Close').click();
    await button('Add host').click();
    await dialog().getByText('The upgrade command is still valid').waitFor();
    await looksRight({ way: 'mouse' }, 'other-command');
    assert.equal((await hub.api('admin', 'GET', 'machines')).body.offer.lines.systemd, first);
    await button('Revoke it and continue').click();
    await dialog().getByText('Waiting for the host').waitFor();
    await button('Close').click();
    await button('Upgrade trackers').click();
    await dialog().getByText('The install command for a new host is still valid').waitFor();
    await button('Revoke it and continue').click();
    assert.notEqual(await line(), first);
    await looksRight({ way: 'mouse' }, 'upgrade');
    await button('Revoke command').click();
    await dialog().getByText('The command was revoked').waitFor();
  });

  job(stage, 'removes a host with its settings', 4, async (hands) => {
    const host = `shop-${hands.way}`;
    await openActions(hands, host, 'admin');
    stage.expect(/status of 404/);
    await hands.use(button('Remove…'));
    await dialog().getByText('Its credentials are revoked').waitFor();
    await looksRight(hands, 'remove');
    await hands.use(button('Remove', dialog()));
    await dialog().getByText('uninstall-tracker').waitFor();
    assert.equal((await pageOf('hosts')).host?.[host], undefined);
    await until(async () => (await hub.api('viewer', 'GET', `hosts/${host}`)).status === 404);
    const [newest] = (await hub.api('admin', 'GET', 'machines/changes')).body.changes;
    assert.deepEqual([newest.by, newest.host, newest.can_undo], ['ada', host, false]);
    await stage.page.keyboard.press('Escape');
    await until(() => !stage.page.url().includes(host));
  });
});
