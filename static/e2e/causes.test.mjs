/**
 * Tests how a host's page explains its problems, with a real observer: rules, causes, custom
 * metrics, services and the usual range.
 */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { before, describe } from 'node:test';
import { Publisher } from './bus.mjs';
import { chartMenu, menuHas, shareOfLine, strengthsAt } from './charts.mjs';
import { brokerUrl, it, overflow, startAll, until, useStage } from './harness.mjs';
import { measureOf } from './hosts.mjs';

const HOST = 'db-1.fra.example.com';
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

/** User-supplied text, which must not be rendered as markup. */
const UNIT = '<b>jobs</b>';

const RULES = `
[default]
cpu = { raise = 90, clear = 70, hold = "0s" }
memory = { raise = "HIGH", clear = "MEDIUM" }
load = { raise = 3 }
services = { hold = "0s" }
figures.queue = { raise = 1000, hold = "0s" }

[reaction.diary]
type = "log"

[[route]]
to = ["diary"]
`;

describe('a host with problems', () => {
  const stage = useStage({ sharesPage: true });
  let server;
  let publisher;

  const queue = (value, timestamp_ms) => [
    HOST,
    { timestamp_ms, figures: [{ name: 'queue', value, unit: UNIT }] },
  ];

  before(async () => {
    const dir = mkdtempSync(join(tmpdir(), 'resources-rules-'));
    stage.keep({ stop: async () => rmSync(dir, { recursive: true }) });
    const rules = join(dir, 'rules.toml');
    writeFileSync(rules, RULES);
    const url = brokerUrl('causes');
    const args = ['--host', 'this-machine', '--state', join(dir, 'state.sqlite')];
    args.push('--memory-medium', '50', '--memory-high', '65');
    server = stage.keep(await startAll({ brokerUrl: url, rules, args }));
    publisher = stage.keep(await Publisher.connect(url));
    const nowMs = Date.now();
    const measure = measureOf(HOST, {
      timestamp_ms: nowMs,
      interval_ms: HOUR_MS,
      cpu_percentage: 97,
      processes: [{ pid: 7, name: 'ffmpeg', cpu_percentage: 81, memory_bytes: 2 ** 30 }],
      failed_services: [{ name: 'backup.service', since_ms: nowMs - 2 * MINUTE_MS }],
    });
    await publisher.measures([
      [HOST, measure],
      ...Array.from({ length: 10 }, (_, i) => queue(100 + 40 * i, nowMs - (10 - i) * MINUTE_MS)),
    ]);
  });

  const open = () => stage.page.goto(`${server.url}#/hosts/${HOST}?tab=all`);
  const chart = (id) => stage.page.locator(`[data-chart="${id}"]`);
  const panel = (name) => stage.page.getByRole('heading', { name, exact: true }).locator('..');
  const alert = (hasText) => stage.page.locator('[data-alert]', { hasText });
  const hasValue = (id, text) =>
    chart(id).getByRole('cell', { name: text, exact: true }).first().waitFor();

  it('shows the cause of an alert, failed services, and its rules', async () => {
    await open();
    await alert('CPU at 97%').getByText('ffmpeg 81%').waitFor();
    await alert('backup.service failed').waitFor();
    // The tracker of this host sends no list, only `failed_services`.
    await stage.page.locator('[data-item="backup.service"][data-state=failed] time').waitFor();
    await panel('When alerts are raised')
      .getByText(/^raised from 90% at once/)
      .waitFor();
    await panel('Who is notified').getByText('diary').first().waitFor();
    await stage.isAccessible('host-in-trouble');
    await stage.page.setViewportSize({ width: 360, height: 700 });
    await until(async () => (await overflow(stage.page)) <= 0);
  });

  it('names each problem once on the first screen, above a whole row of charts', async () => {
    const { page } = stage;
    const endsAbove = (part, height) =>
      until(async () => {
        const box = await part.boundingBox();
        return box.y + box.height <= height;
      });
    await page.goto(`${server.url}#/hosts/${HOST}`);
    await alert('CPU at 97%').waitFor();
    await alert('backup.service failed').waitFor();
    assert.equal(await page.getByRole('link', { name: 'backup.service' }).count(), 1);
    await page.getByRole('main').getByRole('link', { name: 'Services 1 Failed' }).waitFor();
    await endsAbove(chart('memory'), 800);
    await page.setViewportSize({ width: 390, height: 844 });
    // The navigation covers the lower edge.
    await endsAbove(alert('backup.service failed'), 780);
  });

  it('draws a line where a rule raises an alert, and none where a level begins', async () => {
    const { page } = stage;
    await open();
    await menuHas(chart('cpu'), 'Alert at 90%');
    await menuHas(chart('memory'), 'Memory: alert at 65%');
    await menuHas(chart('load'), 'Alert at 12 (3 per core)');
    // About every second pixel of a dashed line has its colour.
    await until(async () => (await shareOfLine(page, 'cpu', '--ink-soft', 90)) > 0.3);
    await until(async () => (await shareOfLine(page, 'memory', '--line-3', 65)) > 0.3);
    assert.equal(await shareOfLine(page, 'cpu', '--ink-soft', 75), 0);
    assert.equal(await shareOfLine(page, 'memory', '--line-3', 50), 0);
  });

  it('has a chart of a custom metric, with history, live values and its alert', async () => {
    await until(async () => {
      const address = new URL(`api/v1/hosts/${HOST}/history?resource=figure:queue`, server.url);
      return (await (await fetch(address)).json()).series?.[0]?.minimum.includes(100);
    });
    await open();
    await chart('figure-queue')
      .getByRole('heading', { name: `queue (${UNIT})` })
      .waitFor();
    await hasValue('figure-queue', '100');
    await publisher.measures([queue(1_234, Date.now())]);
    await hasValue('figure-queue', '1,234');
    await panel('Custom metrics').getByText(`1,234 ${UNIT}`).waitFor();
    await alert(`queue at 1,234 ${UNIT}`).waitFor();
    const marks = (id) => chart(id).getByRole('button', { name: /queue at/ });
    await marks('figure-queue').waitFor();
    assert.equal(await marks('load').count(), 0);
  });

  it('has the usual range as a band, and complete charts without it', async () => {
    const page = await stage.useNewPage();
    stage.expect(/status of 503/);
    // A real band needs two days of history.
    await page.route('**/usual?*', (route) => {
      const { from, resource } = Object.fromEntries(new URL(route.request().url()).searchParams);
      if (resource === 'load_1m') return route.fulfill({ status: 503, json: { error: 'busy' } });
      const hours = [0, 1].map((i) => ({
        timestamp_ms: Number(from) + i * HOUR_MS,
        low: 5,
        high: 45,
      }));
      return route.fulfill({ json: { host: HOST, resource, hours } });
    });
    await page.goto(`${server.url}#/hosts/${HOST}?tab=all&range=1h`);
    await menuHas(chart('memory'), 'usual range of memory');
    await until(async () => {
      const points = [30, 55].map((percentage) => ({ share: 0.1, percentage }));
      const [inside, outside] = await strengthsAt(page, 'cpu', '--ink-soft', points);
      return inside > outside + 0.05;
    });
    await hasValue('load', '0.50');
    await chartMenu(chart('load')).click();
    assert.equal(await chart('load').getByText('usual range').count(), 0);
    await stage.picture('host-explained', { fullPage: true });
  });
});
