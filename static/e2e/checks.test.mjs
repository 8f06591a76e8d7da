/**
 * Tests the views of checks and uptime, with three locations whose results the test publishes, and
 * with real checks on loopback.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { before, describe } from 'node:test';
import { Publisher } from './bus.mjs';
import {
  brokerUrl,
  it,
  journey,
  overflow,
  startAll,
  UNREACHABLE,
  until,
  useStage,
} from './harness.mjs';
import { measureOf } from './hosts.mjs';

const LOCATIONS = ['ams', 'fra', 'nyc'];
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const START_MS = Date.now() - 10 * MINUTE_MS;

/** Text from a location, which must not be rendered as markup. */
const HOSTILE = '<img src=x onerror=alert(1)>';

/** Turns on the collector of checks. By default, the tests run without any collector. */
const ONLY_CHECKS = ['--collectors-include', 'check', '--collectors-exclude', ''];

const COLUMNS = [
  ...['duration', 'lookup', 'connect', 'tls', 'answer'].map((name) => ({ name, unit: 'ms' })),
  { name: 'certificate_left', unit: '%' },
  { name: 'certificate_days', unit: 'd' },
  { name: 'loss', unit: '%' },
];

const NAMES = { api: { display_name: 'Bücher-API', group: 'Web' }, shop: { group: 'Web' } };

const passes = (name, certificate = [50, 45.5]) => ({
  name,
  state: 'ok',
  since_ms: START_MS,
  values: [42.4, 1.5, 7, 12, 23, ...certificate],
  facts: { target: `https://${name}.test`, ...NAMES[name] },
});

const fails = (name, text, since_ms) => ({ ...passes(name), state: 'failed', text, since_ms });

/**
 * The measure of `location` at `atMs`. `shop` is down for the last four of ten minutes, and `mail`
 * fails at one location.
 */
function measureAt(location, atMs) {
  const downMs = START_MS + 6 * MINUTE_MS;
  const items = [
    passes('api'),
    passes('blog', [5, 4.5]),
    location === 'nyc' ? fails('mail', HOSTILE, START_MS) : passes('mail'),
    atMs < downMs ? passes('shop') : fails('shop', 'status 503', downMs),
  ].map((item) => ({ ...item, read_ms: atMs }));
  const lists = [{ kind: 'check', every_ms: HOUR_MS, columns: COLUMNS, items }];
  return [
    location,
    measureOf(location, { interval_ms: HOUR_MS, timestamp_ms: atMs, lists, labels: {} }),
  ];
}

describe('checks', () => {
  const stage = useStage({ sharesPage: true });
  let dir;
  let server;

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'resources-checks-'));
    stage.keep({ stop: async () => rmSync(dir, { recursive: true }) });
    const rules = join(dir, 'rules.toml');
    writeFileSync(rules, '');
    const url = brokerUrl('checks');
    const args = ['--host', 'this-machine', '--state', join(dir, 'state.sqlite')];
    server = stage.keep(await startAll({ brokerUrl: url, rules, args }));
    const publisher = stage.keep(await Publisher.connect(url));
    const times = [START_MS, START_MS + 6 * MINUTE_MS, Date.now()];
    await publisher.measures(times.flatMap((atMs) => LOCATIONS.map((one) => measureAt(one, atMs))));
    await until(async () => {
      const response = await fetch(`${server.url}api/v1/checks/shop/uptime`);
      return (await response.json()).outages?.[0]?.places.length === LOCATIONS.length;
    });
  });

  const open = (path) => stage.page.goto(`${server.url}#${path}`);
  const row = (name, has = '') => stage.page.locator(`[data-check="${name}"]${has}`);
  const shows = (locator, text) => locator.filter({ hasText: text }).first().waitFor();
  const names = () =>
    stage.page.locator('[data-check]').evaluateAll((all) => all.map((one) => one.dataset.check));

  journey('lists the worst first, with causes, locations, certificates and uptime', async () => {
    const { page } = stage;
    await open('/checks');
    await shows(row('shop'), /Down.*Web.*status 503.*\d\d(\.\d+)?%.*0 of 3 up/s);
    assert.deepEqual(await names(), ['shop', 'mail', 'blog', 'api']);
    await shows(row('mail'), `Down from nyc: ${HOSTILE}`);
    await shows(row('mail'), /Up.*42\sms\s*100%.*45\sd left\s*2 of 3 up/s);
    await shows(row('api'), 'Bücher-API');
    assert.deepEqual(await page.locator('tr.group').allInnerTexts(), ['Needs attention', 'Web']);
    assert.deepEqual(await page.locator('[data-renew]').count(), 1);
    await shows(row('blog').locator('[data-renew]'), /4\sd left/);
    await page.getByRole('button', { name: 'Down 1' }).waitFor();
    await until(async () => /^\(\d alerts?\)/.test(await page.title()));
    await stage.isAccessible('checks', { inBothThemes: true });

    await page.getByLabel('History shown').selectOption('Last 7 days');
    const bars = page.getByRole('slider', { name: 'Uptime of shop in the last 7 days' });
    await bars.press('Home');
    assert.match(await bars.getAttribute('aria-valuetext'), /, unknown \d/);
    await page.getByRole('button', { name: 'More actions' }).click();
    await page.getByRole('button', { name: 'Download as CSV…' }).click();
    const file = await page.getByRole('link', { name: 'Outages' }).getAttribute('href');
    await page.getByRole('button', { name: 'Close' }).click();
    assert.match(await (await fetch(file)).text(), /shop.*status 503/);

    await page.getByRole('searchbox', { name: 'Search checks' }).fill('onerror');
    await until(async () => (await names()).join() === 'mail');
  });

  journey('leads from an alert to its check, whose maintenance can be planned', async () => {
    const { page } = stage;
    await open('/alerts');
    await page.getByRole('link', { name: 'shop is down' }).click();
    await shows(page.locator('[data-compared="nyc"]'), /42\.4\sms/);
    await stage.picture('alert-of-check', { fullPage: true });
    await page.getByRole('link', { name: 'All charts at that time', exact: true }).click();
    await page.getByRole('heading', { name: 'shop', exact: true }).waitFor();
    await shows(page.locator('[data-place="fra"]'), /Down.*status 503.*https:\/\/shop\.test/s);
    await shows(page.locator('[data-outage]'), /so far.*status 503.*ams, fra, nyc/s);
    // Ten minutes of data make one period, without the unknown time before it.
    assert.match(await page.locator('[data-period]').innerText(), /^\d\d(\.\d+)?%$/);
    assert.doesNotMatch(await page.locator('[data-uptime]').innerText(), /Unknown/);
    await shows(page.locator('[data-compared="nyc"]'), /42\.4\sms/);
    await page.getByText('Response time by phase').click();
    await page.getByRole('combobox', { name: 'Location' }).selectOption('fra');
    await shows(page.locator('[data-chart="phases"]'), /Phases from fra.*TLS\s*12\.0\sms/s);
    await stage.isAccessible('check');

    await open('/checks/api');
    await page.getByRole('button', { name: 'Actions for Bücher-API' }).click();
    await page.getByRole('button', { name: 'Plan maintenance…' }).click();
    await page.getByRole('radio', { name: 'Now' }).check();
    await page.getByRole('dialog').locator('[type="submit"]').click();
    await shows(page.locator('[data-silence]'), /api/i);
    await open('/checks');
    await shows(row('api'), 'In maintenance');
    assert.doesNotMatch(await row('shop').innerText(), /maintenance/);
  });

  it('fits a phone, where a tap reads a bar', async () => {
    const page = await stage.useNewPage({ width: 390, hasTouch: true });
    await open('/hosts/fra?tab=uptime');
    const bars = page.getByRole('slider', { name: 'Uptime of fra in the last 24 hours' });
    await bars.tap();
    await shows(bars, /100%: up \d/);
    assert.ok((await overflow(page)) <= 0);
    await page.getByRole('banner').getByRole('link', { name: 'Checks' }).tap();
    await row('shop').getByRole('slider').waitFor();
    assert.ok((await overflow(page)) <= 0);
    await stage.picture('checks-phone');
    await row('shop').getByRole('link').tap();
    await page.getByText('Response time by phase').tap();
    await page.locator('[data-chart="phases"]').waitFor();
    assert.ok((await overflow(page)) <= 0);
  });

  it('follows a real check from its two lines, and never shows it as up without a server', async () => {
    const page = await stage.useNewPage();
    let status = 200;
    const target = createServer((_, response) => response.writeHead(status).end());
    await once(target.listen(0, '127.0.0.1'), 'listening');
    stage.use({ stop: async () => target.close() });
    const file = join(dir, 'checks.toml');
    writeFileSync(file, '');
    // With editing on, the empty view would show a button in place of the example TOML.
    const args = ['--checks', file, '--editing', 'off', ...ONLY_CHECKS];
    const own = stage.use(await startAll({ args }));
    await page.goto(`${own.url}#/checks`);
    const lines = await page.locator('code', { hasText: '[check.shop]' }).innerText();

    const local = lines.replace(/https:.*"/, `http://127.0.0.1:${target.address().port}/"`);
    writeFileSync(file, `${local}\nevery = "1s"\nretry = "off"\n`);
    await row('shop', '[data-verdict="up"]').waitFor();
    status = 503;
    await shows(row('shop', '[data-verdict="down"]'), 'status 503');
    status = 200;
    await row('shop', '[data-verdict="up"]').waitFor();
    const strip = page.getByRole('slider', { name: 'Latest results of shop' });
    await until(async () => /^\d+ down, \d+ up$/.test(await strip.getAttribute('aria-valuetext')));
    await strip.press('Home');
    assert.match(await strip.getAttribute('aria-valuetext'), /\d:\d\d.*, Up, [\d.]+\sms$/);
    assert.equal(
      await page.getByRole('columnheader', { name: /Locations|Certificate/ }).count(),
      0,
    );

    stage.expect(UNREACHABLE);
    await own.stop();
    await shows(row('shop', '[data-verdict="unknown"]'), 'Unknown');
  });
});
