/** Tests editing thresholds and levels in the dashboard, with a real observer and analyzer. */

import assert from 'node:assert/strict';
import { before, beforeEach, describe } from 'node:test';
import { job } from './actions.mjs';
import { Publisher } from './bus.mjs';
import { chartMenu, menuHas } from './charts.mjs';
import { brokerUrl, it, journey, overflow, until, useStage } from './harness.mjs';
import { measureOf } from './hosts.mjs';
import { useHub } from './settings.mjs';

const RULES = `
[default]
cpu = { raise = 99, clear = 97 }
load = { hold = "0s", clear_hold = "0s" }
flapping.enabled = false

# The real load of this machine would raise an alert.
[host.hub]
paused = true
[host.web-2]
cpu.raise = 98
`;

/** web-1 is red without an alert, and the load of db-1 has an alert. */
const HOSTS = {
  'web-1': { cpu_percentage: 83, labels: { role: 'web' } },
  'web-2': { labels: { role: 'web', prod: '' } },
  'db-1': { load_average: [12, 9, 9], labels: { role: 'db' } },
};

/** The CPU usage of web-1 in each past minute. It is at 95 % twice, for six minutes each. */
const PAST = [12, ...Array(6).fill(95), 12, 12, ...Array(6).fill(95), 12, 12];

describe('thresholds and levels', () => {
  const stage = useStage();
  const url = brokerUrl('thresholds');
  const hub = useHub(stage, (it) => ({
    brokerUrl: url,
    rules: it.file('rules.toml', RULES),
    args: ['--host', 'hub', '--state', 'memory'],
  }));

  const get = async (path) => (await hub.api('viewer', 'GET', path)).body;
  const ruleOf = async (host, name) =>
    (await get(`hosts/${host}/rules`)).rules.find((rule) => rule.name === name);
  const reported = (host, name, from) =>
    until(async () => (await ruleOf(host, name))?.limit.from === from);
  const chart = (id) => stage.page.locator(`[data-chart="${id}"]`);
  const row = (host) => stage.page.locator(`[role="row"][data-host="${host}"]`);
  const form = () => stage.page.getByRole('dialog');
  const button = (name, within = stage.page) => within.getByRole('button', { name });
  const shows = (within, text) => within.getByText(text).waitFor();

  /**
   * Opens a host from the table. The table is a single tab stop, within which the arrow keys move
   * the selection.
   */
  async function openHost(hands, host) {
    if (hands.way === 'mouse') return hands.use(row(host).getByRole('link', { name: host }));
    const table = stage.page.getByRole('grid');
    await row(host).waitFor();
    await until(async () => {
      await table.press('ArrowDown');
      return (await row(host).getAttribute('aria-selected')) === 'true';
    });
    return hands.use(table);
  }

  before(async () => {
    const publisher = await Publisher.connect(url);
    const startMs = Math.floor(Date.now() / 60_000) * 60_000 - 60 * 60_000;
    const past = (cpu_percentage, minute) =>
      measureOf('web-1', { cpu_percentage, timestamp_ms: startMs + minute * 60_000 });
    await publisher.measures(PAST.map((cpu, minute) => ['web-1', past(cpu, minute)]));
    const sample = () =>
      publisher.measures(Object.entries(HOSTS).map(([host, own]) => [host, measureOf(host, own)]));
    let sent = sample();
    const timer = setInterval(() => (sent = sent.then(sample)), 500);
    stage.keep({
      async stop() {
        clearInterval(timer);
        await sent;
        await publisher.stop();
      },
    });
    await until(async () => (await get('alerts')).alerts.some(({ host }) => host === 'db-1'));
  });

  beforeEach(async () => {
    const edits = ['default', 'group', 'host'].map((key) => ({ path: [key], value: null }));
    for (const part of ['rules', 'levels']) {
      await hub.api('operator', 'POST', `settings/${part}/changes`, { edits });
    }
    await reported('web-1', 'cpu', 99);
    await reported('db-1', 'load', 2);
  });

  job(stage, 'changes a threshold for a label from its chart', 5, async (hands) => {
    await hub.open('operator');
    await openHost(hands, 'web-1');
    await hands.use(chartMenu(chart('cpu')));
    await hands.use(button(/^Edit threshold/, chart('cpu')));
    await shows(form(), /at or above 99% for 5 min.*from rules.toml/);
    await shows(form(), /Would not have fired in .* of history/);
    await hands.use(form().getByRole('radio', { name: 'role=web' }));
    await hands.type(form().getByLabel('Alert at'), '90');
    await shows(form(), /Would have fired 2 times/);
    await shows(form(), /Based on 1 host\..* Excludes 1 host with a more specific/);
    await shows(form().locator('[data-narrower]'), /CPU on web-2: at or above 98%/);
    await hands.use(button('Save', form()));
    const savedMs = Date.now();
    await button('Threshold 90%', chart('cpu')).waitFor();
    // The limit is generous, as the host may be busy. Without a new request, the update would take
    // up to 20 s.
    assert.ok(Date.now() - savedMs < 8_000);
    await menuHas(chart('cpu'), 'Alert at 90%');
    await reported('web-2', 'cpu', 98);
    await reported('db-1', 'cpu', 99);
  });

  job(stage, 'changes a threshold for all hosts from its alert', 5, async (hands) => {
    await hub.open('operator');
    await hands.use(stage.page.getByRole('link', { name: /^Alerts/ }));
    const alert = stage.page.locator('[data-alert]', { hasText: 'db-1' }).last();
    await stage.picture('limits-alert');
    await hands.use(button(/^More actions/, alert));
    await hands.use(button(/^Edit threshold/, alert));
    await hands.use(form().getByRole('radio', { name: 'all hosts' }));
    await hands.type(form().getByLabel('Alert at'), '4');
    await hands.use(button('Save', form()));
    await reported('web-2', 'load', 4);
    await alert.waitFor({ state: 'detached' });
  });

  /** Opens web-1 from the table, and chooses an entry of its menu. */
  async function useHostMenu(hands, entry) {
    await hub.open('operator');
    await openHost(hands, 'web-1');
    await hands.use(button('Actions for web-1'));
    await hands.use(button(entry).first());
  }

  job(stage, 'sets the threshold of one disk', 5, async (hands) => {
    await useHostMenu(hands, 'Set a threshold…');
    await hands.choose(form().getByLabel('Metric'), 'Disk /var (10% full)');
    await hands.type(form().getByLabel('Alert at'), '95');
    await hands.use(button('Save', form()));
    await until(async () => (await ruleOf('web-1', 'disk /var'))?.limit.from === 95);
  });

  job(stage, 'stops the offline alerts of a host', 5, async (hands) => {
    await useHostMenu(hands, 'Offline alert…');
    await hands.use(form().getByLabel('This host is often switched off'));
    await hands.use(button('Save', form()));
    await until(async () => (await get('settings/rules')).page.host?.['web-1'].expected_offline);
  });

  job(stage, 'silences a host until morning', 5, async (hands) => {
    await useHostMenu(hands, 'Silence…');
    await hands.use(form().getByRole('radio', { name: 'Until morning' }));
    await hands.use(button('Silence', form()));
    await shows(stage.page.locator('[data-silence]'), /Until .*7:00/);
    await button(/^End the silence/).click();
  });

  it('shows a host, its cell and its gauge in the colour of its alert', async () => {
    await hub.open('viewer', '#/?columns=name,level,load');
    await row('db-1').locator('[data-cell="load"] [data-alert-level="HIGH"]').waitFor();
    await row('db-1').and(stage.page.locator('[data-status="critical"]')).waitFor();
    await hub.open('viewer', '#/wall');
    await stage.page.locator('[data-host="db-1"][data-status="critical"]').waitFor();
    await hub.open('viewer', '#/hosts/db-1');
    await stage.page.locator('[data-gauge="load"][data-level="HIGH"]').waitFor();
    await stage.picture('limits-gauge', { fullPage: true });
    await hub.change('operator', 'rules', ['host', 'db-1', 'load'], { enabled: false });
    await stage.page.locator('[data-gauge="load"]:not([data-level])').waitFor();
  });

  it('explains a red host without an alert, and moves the colour with the threshold', async () => {
    const { page } = stage;
    await hub.open('operator', '#/hosts/web-1');
    await menuHas(chart('cpu'), 'Usage counts as High from 75%, which raises no alert.');
    // The swap threshold is only in the legend. Swap is far below memory, so a line across the
    // chart would seem to be the memory threshold.
    const marked = chart('memory');
    await marked.getByText('Swap threshold 80%').waitFor();
    await stage.picture('limits-host');
    await button(/^Threshold \d+%$/, chart('cpu')).click();
    await form().getByRole('radio', { name: 'role=web' }).check();
    await form().getByLabel('Alert at').fill('95');
    await form().getByLabel('Also show usage as High from 95% instead of 75%').check();
    await shows(form(), /Would have fired/);
    await stage.isAccessible('limits-form', { inBothThemes: true });
    await button('Save', form()).click();
    await page.locator('[data-gauge="cpu"][data-level="MEDIUM"]').waitFor();
    await chartMenu(chart('cpu')).click();
    await shows(chart('cpu').locator(':popover-open'), 'Alert at 95%');
    await chart('cpu').locator('[data-red]').waitFor({ state: 'detached' });
    await page.keyboard.press('Escape');
    await button('Undo').click();
    // Wait for the undo to finish. It then moves the focus, which would close the menu.
    await page.getByText('Undone.').waitFor();
    await page.locator('[data-gauge="cpu"][data-level="HIGH"]').waitFor();
    await menuHas(chart('cpu'), 'Alert at 99%');
  });

  journey('lists thresholds and levels, and adds, turns off and removes them', async () => {
    stage.expect(/status of 4(00|22)/);
    const page = await stage.useNewPage({ width: 390, theme: 'dark' });
    const item = (text) => page.getByRole('row').filter({ hasText: text });
    await hub.open('operator', '#/settings?tab=limits');
    await shows(item('Memory on all hosts'), 'at or above 90% for 2 min');

    await stage.picture('limits-settings-top');
    await button('Add threshold').click();
    await form().getByLabel('Metric').fill('disk_free:/var');
    await form().getByLabel('Applies to').fill('db-1');
    await form().getByLabel('Alert below').fill('10 apples');
    await button('Save', form()).click();
    await shows(form(), /^(Write|Enter) a size such as/);
    assert.equal(await form().getByLabel('Alert below').getAttribute('aria-invalid'), 'true');
    await form().getByLabel('Alert below').fill('10GiB');
    await shows(form(), /Would not have fired/);
    await stage.picture('limits-form-narrow');
    await button('Save', form()).click();
    await shows(item(/Free space on \/var on db-1\s+custom/), 'below 10GiB');
    await until(async () => (await ruleOf('db-1', 'disk_free /var'))?.limit.below === 10 * 2 ** 30);

    // The file's `clear = 97` must not apply together with the lower threshold from the dashboard.
    const cpu = button('Edit: CPU on all hosts').first();
    await cpu.click();
    await form().getByLabel('Alert at').fill('70');
    await button('Save', form()).click();
    await reported('db-1', 'cpu', 70);
    await cpu.click();
    await button('Turn off', form()).click();
    await reported('db-1', 'cpu', undefined);
    await cpu.click();
    await button('Reset to: at or above 99% for 5 min').click();
    await reported('db-1', 'cpu', 99);

    await button('Add level').click();
    await form().getByLabel('Metric').fill('disk:/var');
    await form().getByLabel('High from').fill('95');
    await button('Save', form()).click();
    await shows(item('Disk /var on all hosts'), 'Medium from 80%, High from 95%');
    assert.ok((await overflow(page)) <= 0);
    await stage.isAccessible('limits-settings-narrow');
    await button('Remove: Disk /var on all hosts').click();
    await item('Disk /var').waitFor({ state: 'detached' });
  });

  it('lets typing replace a value that has just arrived', async () => {
    const { page } = stage;
    const held = [];
    await hub.open('operator', '#/settings?tab=limits');
    await page.route('**/settings/rules/threshold?*', (route) => held.push(route));
    const thresholds = page.getByRole('row').filter({ hasText: 'at or above' });
    await button('Edit: CPU on all hosts', thresholds).click();
    const field = form().getByLabel('Alert at');
    await field.and(page.locator(':focus')).waitFor();
    await until(() => held.length > 0);
    await held[0].continue();
    await until(async () => (await field.inputValue()) === '99');
    await page.keyboard.type('70');
    assert.equal(await field.inputValue(), '70');
  });

  it('shows the threshold of a sensor, and changes nothing unless something is typed', async () => {
    const rules = { temperature: { raise: 80 }, metrics: { 'temperature:nvme*': { raise: 60 } } };
    const { body } = await hub.change('operator', 'rules', ['default'], rules);
    await hub.open('operator', '#/settings?tab=limits');
    await button('Edit: temperature:nvme*').click();
    await shows(form(), /at or above 60/);
    await button('Save', form()).click();
    await form().waitFor({ state: 'detached' });
    assert.equal((await get('settings/rules')).revision, body.id);
  });

  it('takes display names and tags for thresholds and silences', async () => {
    await hub.change('operator', 'rules', ['host', 'db-1', 'display_name'], 'Büro DB');
    await hub.open('operator', '#/alerts');
    await shows(stage.page.locator('[data-alert]'), 'Büro DB');
    await hub.open('operator', '#/settings?tab=limits');
    for (const [typed, name] of [
      ['büro db', 'Büro DB'],
      ['prod', 'prod'],
    ]) {
      await button('Add threshold').click();
      await form().getByLabel('Metric').fill('memory');
      await form().getByLabel('Applies to').fill(typed);
      await shows(form(), 'Matches 1 host now.');
      await form().getByLabel('Alert at').fill('77');
      await button('Save', form()).click();
      await button(`Edit: Memory on ${name}`).waitFor();
    }
    for (const host of ['db-1', 'web-2']) await reported(host, 'memory', 77);
    await hub.open('operator', '#/alerts?show=silences&label=prod');
    await button('Silence 1 host').click();
    await shows(stage.page.locator('[data-silence]'), 'web-2');
  });
});
