/** Tests managing 30 checks in four groups. All targets and channels are on loopback. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { before, describe } from 'node:test';
import { job } from './actions.mjs';
import { it, journey, overflow, until, useStage } from './harness.mjs';
import { useHub } from './settings.mjs';

const GROUPS = {
  Home: ['Router', 'Printer', 'Lights', 'Heating', 'Doorbell', 'Switch', 'Wi-Fi'],
  Media: ['Films', 'Music', 'Photos', 'Books', 'Podcasts', 'Radio', 'Series', 'Comics'],
  Office: ['Mail', 'Calendar', 'Wiki', 'Git', 'Chat', 'Files', 'Notes', 'Tasks'],
  Websites: ['Blog', 'Shop', 'Forum', 'Docs', 'Club', 'Gallery', 'Portfolio'],
};
const nameOf = (title) => `c-${title.toLowerCase()}`;
const NO_RESULT = /status of 404/;

describe('30 checks in four groups', () => {
  const stage = useStage();
  const hub = useHub(stage, () => ({
    args: [
      ...['--host', 'nas', '--checks', hub.file('checks.toml', '')],
      ...['--collectors-include', 'check', '--collectors-exclude', ''],
    ],
  }));
  /** The paths that answer with an error. */
  const failing = new Set();
  /** The channel and the check of each notification about an outage. */
  const notifications = [];
  let target;

  const api = async (path) => (await hub.api('admin', 'GET', path)).body;
  const stored = async (part) => (await api(`settings/${part}`)).page;
  const control = (role, name) => stage.page.getByRole(role, { name, exact: true });
  const button = (name) => control('button', name);
  const main = (name) => control('navigation', 'Main').getByRole('link', { name });
  const dialog = () => stage.page.getByRole('dialog');
  const shows = (text) => stage.page.getByText(text).first().waitFor();
  const sentTo = (channel) => notifications.filter(([to]) => to === channel);

  async function edit(part, edits) {
    const { status, body } = await hub.api('admin', 'POST', `settings/${part}/changes`, { edits });
    assert.equal(status, 200, JSON.stringify(body));
  }

  async function undo() {
    await button('Undo').click();
    await shows(/undone/i);
  }

  before(async () => {
    const server = createServer(async (request, response) => {
      const text = (await request.toArray()).join('');
      for (const { state, resource } of text ? JSON.parse(text).alerts : []) {
        if (state === 'raised') notifications.push([request.url.slice(1), resource]);
      }
      response.writeHead(failing.has(request.url) ? 503 : 200).end('{}');
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    stage.keep({ stop: async () => server.close() });
    target = `http://127.0.0.1:${server.address().port}`;
    const checks = Object.entries(GROUPS).flatMap(([group, titles]) =>
      titles.map((display_name) => {
        const url = `${target}/${display_name}`;
        const value = { url, secret_path: false, display_name, group, every: '5s', retry: 'off' };
        return { path: ['check', nameOf(display_name)], value };
      }),
    );
    await until(async () => (await api('settings/checks')).is_present);
    await edit('checks', checks);
    const dump = { every: '24h', group: 'Office', token: crypto.randomUUID() };
    await edit('rules', [
      { path: ['job', 'dump'], value: dump },
      { path: ['reaction', 'ops'], value: { type: 'webhook', url: `${target}/ops` } },
      { path: ['route'], entry: {}, value: { to: ['ops'], where: 'check=c-shop|c-forum' } },
    ]);
    await until(async () => (await api('counts')).checks.up === 30);
  });

  journey('fit a phone eight at a time', async () => {
    const page = await stage.useNewPage({ width: 390 });
    await page.setViewportSize({ width: 390, height: 844 });
    await hub.open('admin', '#/checks');
    await page.locator('[data-check] svg rect, [data-check] svg path').first().waitFor();
    await control('checkbox', 'Select Router').waitFor();
    const { y: bottom } = await control('navigation', 'Main').boundingBox();
    const eighth = await page.locator('[data-check]').nth(7).boundingBox();
    assert.ok(eighth.y + eighth.height <= bottom, `${eighth.y + eighth.height} > ${bottom}`);
    await control('checkbox', 'Select all in Home').check();
    assert.ok((await overflow(page)) <= 0);
    await stage.isAccessible('many-checks-phone');
    await stage.useNewPage();
  });

  job(stage, 'sends the alerts of one group to a second channel', 8, async (hands) => {
    const [group, [title]] = Object.entries(GROUPS)[hands.way === 'mouse' ? 1 : 0];
    await hub.open('admin');
    await hands.use(control('link', 'Settings'));
    await hands.use(button('Add channel'));
    await hands.choose(control('combobox', 'Type'), 'Webhook');
    await hands.type(control('textbox', 'Name'), hands.way);
    await hands.type(dialog().getByLabel('URL').first(), `${target}/${hands.way}`);
    await hands.use(dialog().locator('summary', { hasText: 'Applies to' }));
    await hands.use(control('checkbox', group));
    await shows(new RegExp(`Matches now: .*${GROUPS[group].toSorted()[0]}`));
    // The check is in its group as well, which must not double its notification.
    await hands.type(control('textbox', 'Find a host, label, check or group'), title);
    if (hands.way === 'mouse') await stage.isAccessible('picker');
    await hands.use(button('Save'));
    await shows(`Receives alerts of group ${group}, ${title}`);

    await hub.open('viewer', `#/checks/${nameOf(title)}`);
    await shows(`Notifies ${hands.way}`);
    const other = hands.way === 'mouse' ? 'Shop' : 'Forum';
    notifications.length = 0;
    for (const path of [`/${title}`, `/${other}`, '/Wiki']) failing.add(path);
    await until(() => sentTo(hands.way).length > 0 && sentTo('ops').length > 0);
    failing.clear();
    await until(async () => (await api('counts')).checks.down === 0);
    const expected = [`${hands.way} check:${nameOf(title)}`, `ops check:${nameOf(other)}`];
    assert.deepEqual(notifications.map((pair) => pair.join(' ')).sort(), expected);
  });

  it('says that a filter matches nothing, before and after saving', async () => {
    await hub.open('admin', '#/settings?tab=notifications&show=new');
    await dialog().getByLabel('URL').first().fill(`${target}/nobody`);
    await control('combobox', 'Alerts to send').selectOption('Custom filter');
    await control('textbox', 'Filter').fill('resource=check:Films');
    await dialog().getByText('This matches no host, check or job now.').waitFor();
    await button('Save').click();
    await stage.page.locator('[data-notification="ntfy"]').getByText('matches no host').waitFor();
  });

  journey('puts a host and a group into maintenance in one form, and ends both', async () => {
    const inMaintenance = async () =>
      (await api('checks')).checks.filter((it) => it.in_maintenance).map(({ name }) => name);
    await hub.open('operator', '#/alerts');
    await button('Add silence').click();
    await control('checkbox', 'nas').check();
    await control('checkbox', 'Media').check();
    await dialog()
      .getByRole('checkbox', { name: /maintenance/i })
      .check();
    await dialog().getByRole('button', { name: 'Silence', exact: true }).click();
    await shows('Group Media · nas');
    await until(async () => (await inMaintenance()).length === GROUPS.Media.length);

    await edit('checks', [
      { path: ['check', 'c-blog', 'group'], value: 'Media' },
      { path: ['check', 'c-radio', 'group'], value: 'Websites' },
    ]);
    await until(async () => {
      const names = await inMaintenance();
      return names.includes('c-blog') && !names.includes('c-radio');
    });
    await hub.open('operator', '#/checks/c-blog');
    await button('End the silence of Group Media · nas').click();
    await until(async () => (await api('silences')).silences.length === 0);
    assert.deepEqual(await inMaintenance(), []);
  });

  it('puts everything into maintenance', async () => {
    await hub.open('operator', '#/alerts');
    await button('Add silence').click();
    await control('checkbox', 'Everything').check();
    await dialog()
      .getByRole('checkbox', { name: /maintenance/i })
      .check();
    await dialog().getByRole('button', { name: 'Silence', exact: true }).click();
    await shows('All checks · Monitoring hub · nas');
    await stage.page.getByRole('button', { name: /^End the silence of All/ }).click();
    await until(async () => (await api('silences')).silences.length === 0);
  });

  job(stage, 'copies a check with another URL', 4, async (hands) => {
    const [title, url] = [hands.way === 'mouse' ? 'Docs' : 'Club', `${target}/${hands.way}-copy`];
    const name = `${title.toLowerCase()}-copy`;
    await hub.open('admin');
    await hands.use(main(/^Checks/));
    await hands.use(button(`Actions for ${title}`));
    await hands.use(button('Duplicate…'));
    await hands.type(control('textbox', 'Address'), url);
    await hands.use(button('Save'));
    await stage.page.locator(`[data-check="${name}"][data-verdict="up"]`).waitFor();
    const { check } = await stored('checks');
    const copy = { display_name: `${title} (copy)`, url: { hidden: true, hint: url } };
    assert.deepEqual(check[name], { ...check[nameOf(title)], ...copy });
  });

  it('asks a copy for its secrets, gives a job’s copy its own URL, and lists after Remove', async () => {
    stage.expect(NO_RESULT);
    await edit('checks', [{ path: ['check', 'c-git', 'headers'], value: { 'X-Key': 'hunter2' } }]);
    await hub.open('admin', '#/checks/c-git');
    await button('Actions for Git').click();
    await button('Duplicate…').click();
    await button('Save').click();
    await shows('Enter this again');
    await control('textbox', 'Headers').fill('X-Key: other');
    await button('Save').click();
    await button('Actions for Git (copy)').click();
    await button('Remove').click();
    await control('heading', 'Checks').waitFor();

    await button('Actions for dump').click();
    await button('Duplicate…').click();
    await button('Save').click();
    const url = /http\S+\/ping\/[\w-]+/.exec(
      await dialog().getByText('/ping/').first().innerText(),
    );
    await until(async () => (await fetch(url[0])).ok);
    await until(async () => (await api('checks/job:dump-copy')).verdict === 'up');
    assert.equal((await api('checks/job:dump')).verdict, 'unknown');
    await edit('rules', [{ path: ['job', 'dump-copy'], value: null }]);
  });

  job(stage, 'pauses a group, with one undo', 4, async (hands) => {
    const paused = async () => (await api('counts')).checks.paused;
    await hub.open('admin');
    await hands.use(main(/^Checks/));
    await hands.use(control('checkbox', 'Select all in Office'));
    await hands.use(button('Pause'));
    await until(async () => (await paused()) === GROUPS.Office.length + 1);
    await undo();
    await until(async () => (await paused()) === 0);
  });

  it('sets the group and the interval of several, and removes them with one undo', async () => {
    const choose = async (action) => {
      for (const name of ['Mail', 'dump']) await control('checkbox', `Select ${name}`).check();
      await button('More actions for the selected checks').click();
      await button(action).click();
    };
    const both = async () => [
      (await stored('checks')).check['c-mail'],
      (await stored('rules')).job?.dump,
    ];
    await hub.open('admin', '#/checks');
    await choose('Set group or interval…');
    await control('combobox', 'Group').fill('Old');
    await control('textbox', 'Interval').fill('1m');
    await button('Save').click();
    await control('checkbox', 'Select all in Old').waitFor();
    const edited = await both();
    assert.deepEqual(
      edited.map(({ group, every }) => `${group} ${every}`),
      ['Old 1m', 'Old 24h'],
    );
    await choose('Remove');
    await until(async () => (await both()).every((one) => one === undefined));
    await control('checkbox', 'Select all in Old').waitFor({ state: 'detached' });
    await undo();
    assert.deepEqual(await both(), edited);
  });

  it('renames a group with its channels, and warns of a group that is gone', async () => {
    const where = 'labels.group=Home|Gone';
    await edit('rules', [
      { path: ['reaction', 'family'], value: { type: 'webhook', url: `${target}/family` } },
      { path: ['route'], entry: {}, value: { to: ['family'], where } },
    ]);
    await hub.open('admin', '#/checks');
    await control('checkbox', 'Select all in Home').check();
    await button('More actions for the selected checks').click();
    await button('Set group or interval…').click();
    await control('combobox', 'Group').fill('Other');
    await button('Save').click();
    await control('checkbox', 'Select all in Other').waitFor();
    await control('link', 'Settings').click();
    const row = stage.page.locator('[data-notification="family"]');
    await row.getByText('Receives alerts of group Other, group Gone').waitFor();
    await row.getByText('Nothing matches group Gone now.').waitFor();
  });

  it('exports the groups and display names as metrics', async () => {
    const text = await api('../../metrics');
    assert.match(
      text,
      /^resources_check_info{check="c-films",display_name="Films",group="Media"} 1$/m,
    );
    assert.match(text, /^resources_host_info{host="nas",display_name="nas"/m);
  });
});
