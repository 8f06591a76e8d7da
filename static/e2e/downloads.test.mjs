/** Tests downloading charts and tables as CSV. */

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { before, describe } from 'node:test';
import { job } from './actions.mjs';
import { Publisher } from './bus.mjs';
import { brokerUrl, it, until, useStage } from './harness.mjs';
import { measureOf } from './hosts.mjs';
import { useHub } from './settings.mjs';

const HOUR_MS = 3_600_000;
const CPU = { 'web-1': 11, 'web-2': 22, '007': 15, 'db-1': 5 };

/**
 * A name that a spreadsheet would evaluate as a formula, and the escaped cell that it must become.
 */
const FORMULA = '=1+1';
const AS_TEXT = '"=""=1+1"""';

function measureAt(host, timestamp_ms) {
  const list = (kind, name, unit, item) => ({
    ...{ kind, every_ms: HOUR_MS, columns: [{ name, unit }] },
    items: [{ state: 'ok', read_ms: timestamp_ms, ...item }],
  });
  const lists = [
    list('backup', 'size', 'B', { name: FORMULA, values: [7] }),
    list('check', 'duration', 'ms', { name: 'shop', values: [42] }),
  ];
  return measureOf(host, {
    ...{ interval_ms: HOUR_MS, timestamp_ms, cpu_percentage: CPU[host] },
    processes: [{ pid: 7, name: FORMULA, cpu_percentage: 3, memory_bytes: 9 }],
    temperatures: [{ label: 'board', celsius: 41 }],
    labels: { role: host === 'db-1' ? 'db' : 'web' },
    lists: host === 'web-1' ? lists : [],
  });
}

describe('downloads', () => {
  const stage = useStage();
  const hub = useHub(stage, () => ({ brokerUrl: brokerUrl('downloads'), args: ['--host', 'hub'] }));
  const sampledMs = Date.now() - 120_000;

  before(async () => {
    const publisher = stage.keep(await Publisher.connect(brokerUrl('downloads')));
    await publisher.measures(Object.keys(CPU).map((host) => [host, measureAt(host, sampledMs)]));
    const alert = { state: 'raised', kind: 'clock', since_ms: sampledMs, timestamp_ms: sampledMs };
    await publisher.events('alert', [
      { ...alert, id: 'a', host: 'web-1', note: FORMULA },
      { ...alert, id: 'b', host: 'db-1' },
    ]);
    const stored = async () => (await hub.api('viewer', 'GET', 'export?metric=cpu')).body;
    await until(async () => (await stored()).includes('db-1'));
  });

  const link = (name) => stage.page.getByRole('link', { name }).first();
  const button = (what) => stage.page.getByRole('button', { name: `Download ${what} as CSV` });
  const search = () => stage.page.getByRole('combobox', { name: 'Filter hosts' });
  const mouse = { use: (control) => control.click() };

  /**
   * Opens `menu`, if there is one, and downloads `what`. Returns the file's name, its header line
   * and its rows.
   */
  async function save(hands, menu, what) {
    if (menu) await hands.use(stage.page.getByRole('button', { name: menu, exact: true }));
    // The files of checks share one entry.
    if (menu === 'More actions') await hands.use(stage.page.getByText('Download as CSV…'));
    const saved = stage.page.waitForEvent('download');
    await hands.use(button(what));
    const name = (await saved).suggestedFilename();
    await (await saved).saveAs(`${hub.dir}/${name}`);
    const text = await readFile(`${hub.dir}/${name}`, 'utf8');
    assert.ok(text.startsWith('\ufeff'), 'it has a byte-order mark');
    const [head, ...rows] = text.slice(1).trimEnd().split('\r\n');
    return { name, head, rows };
  }

  const cells = (rows, ...columns) =>
    rows.map((row) => columns.map((column) => row.split(',')[column]).join(' '));

  job(stage, 'saves the fleet as filtered and sorted', 2, async (hands) => {
    await hub.open('link', '#/?sort=cpu&columns=name,cpu,metric:load_5m');
    await hands.type(search(), '-role:db -hub ');
    await stage.page.getByText('3 of 5 hosts').waitFor();
    const { name, head, rows } = await save(hands, 'Table options', 'these hosts');
    assert.equal(name, 'hosts.csv');
    assert.match(head, /^host,state,usage_level,cpu_percent,.*,label:role,load_5m$/);
    assert.deepEqual(cells(rows, 0, 3), ['web-2 22', '"=""007""" 15', 'web-1 11']);
  });

  job(stage, 'saves a chart of a host', 3, async (hands) => {
    await hub.open('viewer', '#/?q=web-1');
    await link('web-1').waitFor();
    // Enter in the search opens the first host.
    await hands.use(hands.way === 'mouse' ? link('web-1') : search());
    const { name, rows } = await save(hands, 'Options for CPU', 'CPU');
    assert.equal(name, 'web-1-cpu.csv');
    assert.ok(cells(rows, 0, 1, 4).includes('web-1 cpu 11.0'), rows.join('\n'));
    assert.ok(!rows.some((row) => row.includes('memory')));
  });

  job(stage, 'saves a comparison', 2, async (hands) => {
    await hub.open('viewer');
    await hands.type(search(), 'role:web ');
    await hands.use(link('Compare'));
    await stage.page.locator('[data-chart] tbody').getByText('22.0%').first().waitFor();
    const { rows } = await save(hands, undefined, 'CPU');
    assert.deepEqual(cells(rows, 1, 4).sort(), ['cpu 11.0', 'cpu 15.0', 'cpu 22.0']);
  });

  it('saves everything else from a menu of the view that one click opens', async () => {
    await hub.open('viewer');
    for (const [view, menu, what, expected] of [
      ['web-1', 'Actions for web-1', 'all metrics', `web-1,backup:${FORMULA}:size,`],
      ['web-1', 'Options for these processes', 'these processes', `,web-1,7,${AS_TEXT},3,9`],
      ['Alerts', 'More alert actions', 'these alerts', `a,web-1,,clock,,,,,${AS_TEXT},`],
      ['Checks', 'More actions', 'these checks', 'shop,up,'],
      ['Checks', 'More actions', 'response times', 'web-1,check:shop:duration,'],
    ]) {
      await stage.page.goto(`${hub.url}#/?q=web-1`);
      const within = stage.page.getByRole(view === 'web-1' ? 'grid' : 'banner');
      await within.getByRole('link', { name: view }).click();
      const { rows } = await save(mouse, menu, what);
      assert.ok(
        rows.some((row) => row.includes(expected)),
        `${what}: ${rows.join('\n')}`,
      );
      assert.ok(!rows.some((row) => row.includes('db-1')), `${what}: ${rows.join('\n')}`);
    }
  });

  it('saves what the pages of a list, a check and a moment show', async () => {
    await hub.open('viewer');
    for (const [hash, menu, what, expected] of [
      ['items', 'Options for inventory', 'Inventory', `web-1,backup,${AS_TEXT},ok,`],
      ['hosts/web-1?tab=lists', 'Options for backup', 'backup', `web-1,backup,${AS_TEXT},ok,`],
      [
        `hosts/web-1?tab=lists&item=backup:${encodeURIComponent(FORMULA)}`,
        'Options for Size',
        'Size',
        ',7.0,',
      ],
      [
        `hosts/web-1?at=${sampledMs}`,
        'Options for the processes at that time',
        'the processes at that time',
        `${sampledMs},`,
      ],
      [
        'hosts/web-1?tab=other',
        'Options for the temperatures table',
        'the temperatures table',
        'temperature:board,41,',
      ],
      ['checks/shop', undefined, 'Response time', ',42.0,'],
      ['checks/shop', 'Actions for shop', 'current state', 'shop,up,'],
    ]) {
      await stage.page.goto(`${hub.url}#/${hash}`);
      if (hash.includes('at=')) await stage.page.locator('[data-pinned] table').waitFor();
      const { rows } = await save(mouse, menu, what);
      assert.ok(
        rows.some((row) => row.includes(expected)),
        `${what}: ${rows.join('\n')}`,
      );
    }
  });
});
