/**
 * Tests how the dashboard shows collectors' lists that it has no special code for: in a host's
 * panels and charts, in alerts, in the inventory, and in the table, search and comparison.
 */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { before, describe } from 'node:test';
import { Publisher } from './bus.mjs';
import { chooseRange, menuHas } from './charts.mjs';
import { brokerUrl, it, journey, overflow, startAll, until, useStage } from './harness.mjs';
import { measureOf } from './hosts.mjs';

const [ONE, TWO, LATE] = ['box-1', 'box-2', 'box-3'];
const GIB = 1024 ** 3;
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

/** Text from a host, which must not be rendered as markup. */
const HOSTILE = '<img src=x onerror=alert(1)>, "b"';

const RULES = `
[default.metrics."container:*:memory"]
raise = "2GiB"
hold = "0s"

[default.states.container]
hold = "0s"
`;

const containers = (...items) => ({
  kind: 'container',
  title: 'Containers',
  every_ms: HOUR_MS,
  hint: 'Start the inspector.',
  group_by: 'image',
  columns: [
    { name: 'cpu', unit: '%' },
    { name: 'memory', unit: 'B', part_of: 'memory' },
    { name: 'limit', unit: 'B' },
  ],
  items,
});

const db = (memory) => ({
  name: 'db',
  state: 'ok',
  values: [3.1, memory],
  facts: { image: 'postgres:17' },
});

const ofOne = (memory) =>
  containers(
    db(memory),
    { name: 'web', state: 'ok', values: [140, GIB / 8] },
    { name: HOSTILE, state: 'warning', text: HOSTILE, values: [1, 77], facts: { image: HOSTILE } },
    { name: 'mail', state: 'failed', text: 'exited with 137', since_ms: Date.now() - HOUR_MS },
  );

const PORTS = {
  kind: 'port',
  every_ms: HOUR_MS,
  omitted: 7,
  items: Array.from({ length: 256 }, (_, i) => ({ name: `port-${i}`, state: 'ok' })),
};

const WORKERS = { kind: 'worker', every_ms: HOUR_MS, items: [{ name: 'cache', state: 'ok' }] };

const REBOOT = {
  ...{ kind: 'reboot', title: 'Pending reboots', item_title: 'Reboot', every_ms: HOUR_MS },
  items: [{ name: 'required', state: 'ok', text: 'no package asks for a reboot' }],
};

describe('lists', () => {
  const stage = useStage({ sharesPage: true });
  let server;
  let publisher;

  const measure = (host, lists, more = {}) => [
    host,
    measureOf(host, { interval_ms: HOUR_MS, timestamp_ms: Date.now(), lists, ...more }),
  ];

  before(async () => {
    const dir = mkdtempSync(join(tmpdir(), 'resources-rules-'));
    stage.keep({ stop: async () => rmSync(dir, { recursive: true }) });
    const rules = join(dir, 'rules.toml');
    writeFileSync(rules, RULES);
    const url = brokerUrl('lists');
    const args = ['--host', 'this-machine', '--state', join(dir, 'state.sqlite')];
    server = stage.keep(await startAll({ brokerUrl: url, rules, args }));
    publisher = stage.keep(await Publisher.connect(url));
    const backups = { kind: 'backup', title: 'Backups', every_ms: HOUR_MS };
    const ago = (minutes) => ({ timestamp_ms: Date.now() - minutes * MINUTE_MS });
    await publisher.measures([
      measure(ONE, [ofOne(GIB), { ...backups, items: [{ name: 'home', state: 'ok' }] }], ago(9)),
      measure(ONE, [containers({ name: 'job', values: [1, 5 * GIB] })], ago(8)),
      ...[6, 3].map((minutes) => measure(ONE, [ofOne(1.5 * GIB)], ago(minutes))),
      measure(ONE, [ofOne(3 * GIB), PORTS, { ...backups, error: HOSTILE }]),
      measure(TWO, [containers(db(GIB / 2)), REBOOT]),
      measure(LATE, [WORKERS], { interval_ms: 200 }),
    ]);
    await until(async () => {
      const response = await fetch(
        `${server.url}api/v1/hosts/${ONE}/history?resource=container:db:memory`,
      );
      return (await response.json()).series?.[0]?.minimum.includes(GIB);
    });
  });

  const open = (path) => stage.page.goto(`${server.url}#${path}`);
  const hash = () => decodeURIComponent(new URL(stage.page.url()).hash);
  const panel = (kind) => stage.page.locator(`[data-list="${kind}"]`);
  const chart = (name) =>
    stage.page.locator('figure', { has: stage.page.getByRole('heading', { name, exact: true }) });
  const hasValue = (name, value) =>
    chart(name).getByRole('cell', { name: value, exact: true }).first().waitFor();

  /** Waits until the elements with the attribute `data-<name>` have these values, in this order. */
  const lists = (within, name, ...expected) =>
    until(async () => {
      const read = (all, name) => all.map((one) => one.dataset[name]);
      return `${await within.locator(`[data-${name}]`).evaluateAll(read, name)}` === `${expected}`;
    });

  async function fitsAPhone(name) {
    await stage.page.setViewportSize({ width: 360, height: 740 });
    await until(async () => (await overflow(stage.page)) <= 0);
    await stage.picture(`${name}-phone`, { fullPage: true });
  }

  journey('have a panel with states first, which is sorted and searched', async () => {
    const { page } = stage;
    await open(`/hosts/${ONE}`);
    const problems = page.getByRole('list', { name: 'Problems without an alert' });
    await page.locator('[data-alert]', { hasText: 'mail' }).waitFor();
    await problems.getByText('The state of 7 more is unknown').waitFor();
    await stage.picture('lists-overview', { fullPage: true });
    await page.getByRole('main').getByRole('link', { name: 'Containers 1 Failed' }).click();
    const all = panel('container');
    await lists(all, 'item', 'mail', HOSTILE, 'db', 'web');
    await all.getByRole('row', { name: /Failed mail exited with 137 1.h/ }).waitFor();
    await all.getByRole('row', { name: /Running db postgres:17 3.1% 3.0.GiB/ }).waitFor();
    assert.equal(await page.locator('main img').count(), 0);
    await all.getByRole('button', { name: 'CPU', exact: true }).click();
    await lists(all, 'item', 'web', 'db', HOSTILE, 'mail');
    await all.getByRole('searchbox').fill('postgres');
    await lists(all, 'item', 'db');
    await all.getByText('Start the inspector.').waitFor();
    assert.equal(await all.getByRole('columnheader', { name: 'Limit' }).count(), 0);
    await problems.waitFor({ state: 'detached' });
    await page
      .getByRole('main')
      .getByRole('link', { name: /^port .*Unknown/ })
      .click();
    await panel('port').getByText('7 more is unknown').waitFor();
    assert.equal(await panel('port').locator('[data-item]').count(), 25);
    await panel('port').getByRole('button', { name: 'Show all 256' }).click();
    await panel('port').locator('[data-item="port-255"]').waitFor();
  });

  it('do not look healthy with an error, or when their host sends nothing', async () => {
    await open(`/hosts/${ONE}?tab=lists`);
    await panel('backup').getByText('The data cannot be read. The host reports:').waitFor();
    assert.equal(await panel('backup').locator('q').textContent(), HOSTILE);
    assert.equal(await panel('backup').locator('[data-state=ok]').count(), 0);
    await open(`/hosts/${LATE}?tab=lists`);
    await panel('worker').locator('[data-item=cache][data-state=unknown]').waitFor();
  });

  it('have charts of each item, to which its alert leads', async () => {
    const { page } = stage;
    await open('/alerts');
    await page.getByRole('link', { name: 'Container mail failed' }).waitFor();
    await page.getByRole('link', { name: /Memory of container db at 3.0.GiB/ }).click();
    await menuHas(chart('Memory'), 'Alert at 2.0 GiB');
    await page.getByRole('link', { name: 'All charts at that time', exact: true }).click();
    await until(() => hash().endsWith('tab=lists&item=container:db'));
    await menuHas(chart('Memory'), 'Alert at 2.0 GiB');
    await chart('Memory')
      .getByRole('button', { name: /Memory of container db/ })
      .waitFor();
    await chooseRange(page, '1 h');
    await hasValue('Memory', '1.0 GiB');
    await hasValue('Availability', '100.0%');
    await stage.isAccessible('lists-charts');
    // A fixed range has no live values, so this name was found in history.
    await open(`/hosts/${ONE}?from=${Date.now() - HOUR_MS}&to=${Date.now()}&tab=lists`);
    await panel('container').getByRole('link', { name: HOSTILE }).click();
    await hasValue('Memory', '77 B');
    await fitsAPhone('lists-charts');
  });

  it('stack what their items use of the host, also an item that is gone', async () => {
    await open(`/hosts/${ONE}?range=1h`);
    const stack = chart('Containers: Memory');
    await stack.getByRole('rowheader', { name: 'job' }).waitFor();
    await stack.getByRole('row', { name: /^db .*GiB/ }).waitFor();
  });

  it('keep the history of a removed item within reach, also by its old address', async () => {
    const { page } = stage;
    await open(`/hosts/${ONE}?range=5m&kind=container&tab=lists`);
    await panel('container').getByText('Stopped or removed').first().click();
    await panel('container')
      .getByRole('row', { name: /^job about / })
      .getByRole('link')
      .click();
    await hasValue('Memory', '5.0 GiB');
    await open(`/hosts/${ONE}?range=5m&tab=lists&item=container:job`);
    await page.getByText('Last seen: about').waitFor();
    await page.getByRole('link', { name: 'Show its last day' }).click();
    await hasValue('Memory', '5.0 GiB');
  });

  it('say in two clicks which container of the fleet uses the most memory', async () => {
    const { page } = stage;
    await open('/');
    await page.getByRole('link', { name: /^Services/ }).click();
    await page.getByRole('heading', { name: 'Containers' }).waitFor();
    await page.getByRole('button', { name: 'Memory' }).click();
    await lists(page, 'item', 'db', 'db', 'web', HOSTILE, 'mail');
    await page.reload();
    await page.getByRole('button', { name: 'Memory' }).click();
    await lists(page, 'item', HOSTILE, 'web', 'db', 'db', 'mail');
  });

  journey('are in one view of the fleet, which is live', async () => {
    const { page } = stage;
    const tab = (name) =>
      page.getByRole('navigation', { name: 'Types' }).getByRole('link', { name });
    await open('/items');
    await page.getByText(/unavailable, so failures may be missing/).waitFor();
    await tab('worker').click();
    await page.locator('[data-item=cache][data-state=unknown]').waitFor();
    assert.equal(await tab('Pending reboots').count(), 0);
    await tab('Containers').click();
    await lists(page, 'item', 'mail', HOSTILE, 'db', 'web', 'db');
    const toggleGroups = async () => {
      await page.getByRole('button', { name: 'Options for containers' }).click();
      await page.getByRole('button', { name: 'Group by image' }).click();
    };
    await toggleGroups();
    await page.getByRole('row', { name: 'postgres:17 · 2 on 2 hosts' }).waitFor();
    await lists(page, 'item', 'mail', 'web', HOSTILE, 'db', 'db');
    await stage.isAccessible('items', { inBothThemes: true });
    await toggleGroups();
    await fitsAPhone('items');
    await page.getByRole('button', { name: /^Failed/ }).click();
    await until(() => hash() === '#/items?kind=container&state=failed');
    await page.reload();
    await lists(page, 'item', 'mail');
    await publisher.measures([
      measure(TWO, [containers(db(GIB / 2), { name: 'queue', state: 'failed' })]),
    ]);
    await lists(page, 'item', 'mail', 'queue');
    await page.getByRole('searchbox').fill('137');
    await lists(page, 'item', 'mail');
    await page.getByRole('link', { name: 'mail' }).click();
    await hasValue('Availability', '0.0%');
  });

  it('give the table columns, and the search metrics and items', async () => {
    const page = await stage.useNewPage();
    const cell = (host) => page.locator(`[data-host="${host}"] [data-cell^="metric:"]`);
    const search = page.getByRole('combobox', { name: 'Filter hosts' });
    await open('/?q=box');
    await page.getByRole('button', { name: 'Table options' }).click();
    await page.getByLabel('Add a metric as a column').fill('container:db:memory');
    await page.keyboard.press('Enter');
    await cell(ONE).getByText('3.0 GiB').waitFor();
    await stage.picture('metric-column');
    await page.keyboard.press('Escape');
    const heading = page.getByRole('button', { name: /^Container db memory/ });
    await heading.click();
    await heading.click();
    await lists(page, 'host', TWO, ONE, LATE);
    await open('/');
    await page.reload();
    await cell(TWO).getByText('512 MiB').waitFor();
    await search.fill('container:db:m');
    await page.getByRole('option', { name: 'container:db:memory> 2 hosts' }).click();
    await page.keyboard.type('2GiB');
    await lists(page, 'host', ONE);
    await search.fill('item:worker:cache');
    await lists(page, 'host', LATE);
    await search.fill('item:mail=failed');
    await lists(page, 'host', ONE);
    await search.fill('container:none:cpu>1');
    await page.getByText('No host has the metric “container:none:cpu”.').waitFor();
  });

  it('are compared across hosts, live', async () => {
    const { page } = stage;
    const latest = (host) => page.locator(`[data-compared="${host}"] .main`);
    await open(`/compare?hosts=${ONE},${TWO}&range=1h`);
    await page.getByRole('combobox', { name: 'Metric' }).selectOption('container:db:memory');
    await latest(ONE).getByText('GiB').waitFor();
    await latest(TWO).getByText('512.0 MiB').waitFor();
    await publisher.measures([measure(TWO, [containers(db(GIB / 4))])]);
    // History may merge the new value with the previous one, so accept it in any cell of the row.
    await page.locator(`[data-compared="${TWO}"]`).getByText('256.0 MiB').first().waitFor();
    await stage.picture('metric-compared');
    await page.getByRole('combobox', { name: 'Metric' }).selectOption('disk_free:/var');
    await page.getByText('History does not store disk_free:/var.').waitFor();
    await latest(TWO).getByText('90.0 GiB').waitFor();
  });
});
