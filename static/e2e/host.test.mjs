/**
 * Tests the page of one host: its charts over any time range, by pointer and by keyboard, and in
 * print.
 */

import assert from 'node:assert/strict';
import { before, describe } from 'node:test';
import { Publisher } from './bus.mjs';
import {
  chooseRange,
  hasHistory,
  newestInstants,
  pixelsAt,
  rangeButton,
  strengthsAt,
} from './charts.mjs';
import { brokerUrl, it, journey, overflow, startAll, until, useStage } from './harness.mjs';
import { LiveHost, measureOf } from './hosts.mjs';
import { contrastOnWhite, readPaper } from './paper.mjs';

/** The host that runs the tests. It is sampled four times a second. */
const SERVER_HOST = 'this-machine';
const INTERVAL_MS = 250;

/**
 * A host with every metric, one with several interfaces, one with CPU only, and one that has
 * stopped sending.
 */
const FULL = 'db-1.fra.example.com';
const EDGE = 'edge-1.fra.example.com';
const TERSE = 'terse-1';
const SILENT = 'silent-1';

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;

/**
 * A sample from this long before the page was opened must have come from history, and one from this
 * long afterwards must have come live.
 */
const AFTER_MS = 1_000;

/** The colours of lines in the light theme, which is also used for printing. */
const LINES_ON_PAPER = ['1f6fb2', '1f7d57', '7d4bb3', 'a8356f', '008b9a', '8f8500'].map((hex) =>
  Buffer.from(hex, 'hex'),
);

describe('the page of a host', () => {
  const stage = useStage({ sharesPage: true });
  let server;

  before(async () => {
    const broker = brokerUrl('host');
    const hostArguments = [
      '--host',
      SERVER_HOST,
      '--interval',
      `${INTERVAL_MS}ms`,
      '--processes-above',
      '0',
    ];
    server = stage.keep(await startAll({ brokerUrl: broker, args: hostArguments }));
    const publisher = stage.keep(await Publisher.connect(broker));
    await publisher.measures([
      [TERSE, { cpu_percentage: 12, interval_ms: DAY_MS }],
      [SILENT, measureOf(SILENT)],
      [EDGE, edgeMeasure(Date.now())],
    ]);
    stage.keep(await LiveHost.start(publisher, FULL));
    const nowMs = Date.now();
    const past = (fromMs, toMs, stepMs) =>
      Array.from({ length: Math.floor((toMs - fromMs) / stepMs) }, (_, i) => [
        FULL,
        measureOf(FULL, { timestamp_ms: fromMs + i * stepMs }),
      ]);
    await publisher.measures([
      ...past(nowMs - 15 * MINUTE_MS, nowMs, 5_000),
      ...past(nowMs - DAY_MS, nowMs - DAY_MS + 10 * MINUTE_MS, MINUTE_MS),
      ...Array.from({ length: 20 }, (_, i) => [EDGE, edgeMeasure(nowMs - (i + 1) * 1_000)]),
    ]);
  });

  function edgeMeasure(timestamp_ms) {
    const { networks, ...others } = measureOf(EDGE, { timestamp_ms, interval_ms: DAY_MS });
    return { ...others, networks: [...networks, { ...networks[0], interface: 'eth1' }] };
  }

  const open = (host, query = '') => stage.page.goto(`${server.url}#/hosts/${host}${query}`);
  const chart = (id) => stage.page.locator(`[data-chart="${id}"]`);
  const plot = (id) => chart(id).getByRole('slider');
  const isDrawn = (id) => chart(id).locator('canvas').waitFor();
  const hasHeading = (name) =>
    stage.page.getByRole('heading', { name, exact: true }).first().waitFor();
  const hasRange = (text) => rangeButton(stage.page).getByText(text).waitFor();
  const hash = () => new URL(stage.page.url()).hash;
  const hashHas = (text) => until(() => hash().includes(text));
  const query = () => new URLSearchParams(hash().split('?')[1]);

  /** Waits for a chart and for the average in its legend. */
  const hasAverage = async (id) => {
    await isDrawn(id);
    await chart(id).locator('td[data-column=average]').first().getByText(/\d/).waitFor();
  };

  it('draws history, and adds every sample live', async () => {
    const page = await stage.useNewPage();
    // A roll-up of 10 s is drawn in its middle, which must be in the past.
    const samples = new URL(`api/v1/hosts/${SERVER_HOST}/history`, server.url);
    const from = String(Date.now() - 5 * MINUTE_MS);
    samples.search = new URLSearchParams({ resource: 'load_1m', points: '30', from }).toString();
    await until(async () => {
      const response = await fetch(samples);
      if (!response.ok) return false;
      const [series] = (await response.json()).series;
      return series.samples.filter((count) => count > 0).length >= 2;
    });
    const openedMs = Date.now();
    await open(SERVER_HOST, '?range=5m');
    await isDrawn('cpu');
    // The dashboard has no live sample from before it was opened, so an older point is from
    // history.
    await until(async () => {
      await plot('cpu').focus();
      await plot('cpu').press('Home');
      const oldest = Number(await plot('cpu').getAttribute('aria-valuenow'));
      const [pixels] = await pixelsAt(page, 'cpu', [oldest]);
      return oldest < openedMs - AFTER_MS && pixels > 0;
    });
    let newest;
    await until(async () => {
      newest = await newestInstants(page, 'cpu', 4);
      const distances = newest.slice(1).map((instant, i) => newest[i] - instant);
      return (
        newest.at(-1) > openedMs + AFTER_MS &&
        distances.every((distance) => distance > 0 && distance <= 2 * INTERVAL_MS)
      );
    });
    await until(async () => (await pixelsAt(page, 'cpu', newest)).every((count) => count > 0));
    await stage.picture('host-live');
  });

  it('shows what the hub’s own host is and does', async () => {
    await open(SERVER_HOST, '?tab=all');
    await hasHeading(SERVER_HOST);
    await stage.page.locator('[data-freshness="fresh"]').waitFor();
    for (const heading of [
      'CPU per core',
      'CPU time',
      'Top processes',
      'Disk usage',
      'System',
      'Tracker',
    ]) {
      await stage.page.getByRole('heading', { name: heading }).first().waitFor();
    }
    await stage.page.getByText('in sync with the hub').waitFor();
  });

  journey('has a chart for each kind of metric, and new values every second', async () => {
    const { page } = stage;
    await open(FULL, '?range=1h&tab=all');
    await hasHeading(FULL);
    for (const id of [
      'cpu',
      'cpu-modes',
      'memory',
      'memory-parts',
      'load',
      'network',
      'disk-traffic',
      'disk-operations',
      'busy-0',
      'disks-0',
      'inodes-0',
      'temperatures-0',
    ]) {
      await hasAverage(id);
    }
    for (const name of ['CPU per core', 'Top processes', 'System', 'Tracker']) {
      await hasHeading(name);
    }
    await page.locator('[data-freshness="fresh"]').waitFor();
    await stage.changes(() => {
      const names = [...document.querySelectorAll('dt')];
      return names.find((one) => one.textContent === 'Sequence')?.nextElementSibling?.textContent;
    });
    await hasRange('Last hour');
    await stage.picture('host', { fullPage: true });
  });

  it('begins with gauges and a whole row of charts, and has processes by CPU or memory', async () => {
    const { page } = stage;
    await open(FULL);
    await isDrawn('cpu');
    const gauges = await page.locator('[data-gauge]').allInnerTexts();
    assert.deepEqual(
      gauges.map((text) => text.replaceAll(/\s+/g, ' ').trim()),
      [
        'CPU 12% 4 cores',
        'Memory 12% 1.9 / 16.0 GiB',
        'Swap 5% 0.1 / 2.0 GiB',
        'Disk / 20% 20.0 / 100 GiB',
        'Load 0.50 15 min: 0.30',
        'Temperature 42 °C Package id 0',
        'Network in 90.0 kB/s 30.0 kB/s out',
      ],
    );
    await page.getByText('Up 40 d').waitFor();
    const processes = page.getByRole('table', { name: 'Top processes' });
    await processes.getByRole('rowheader', { name: 'postgres' }).waitFor();
    await until(async () => {
      const parts = [page.locator('[data-gauge="network"]'), chart('cpu'), chart('memory')];
      const [gauge, left, right] = await Promise.all(parts.map((part) => part.boundingBox()));
      const isWide = left.width + right.width > 1_150;
      return gauge.y < left.y && left.y === right.y && right.y + right.height <= 800 && isWide;
    });
    await processes.getByRole('button', { name: 'Memory' }).click();
    await processes.locator('[aria-sort]', { hasText: 'Memory' }).waitFor();
  });

  it('has tabs that keep the range, and are in the address', async () => {
    const { page } = stage;
    const tab = (name) =>
      page.getByRole('main').getByRole('navigation').getByRole('link', { name });
    const charts = () =>
      page.locator('[data-chart]').evaluateAll((all) => all.map((one) => one.dataset.chart).join());
    await open(FULL, '?range=1h');
    await until(async () => (await charts()) === 'cpu,memory,load,network,disks-0,disk-traffic');
    await tab('Metrics').click();
    await tab('Disks').press('Enter');
    await until(() => hash().endsWith('?range=1h&tab=disks'));
    assert.ok(await tab('Disks').evaluate((one) => one === document.activeElement));
    await page.reload();
    await hasHeading('Disk activity');
    assert.equal(await tab('Disks').getAttribute('aria-current'), 'page');
    await until(
      async () => (await charts()) === 'disks-0,disk-traffic,disk-operations,busy-0,inodes-0',
    );
    await page.goBack();
    await isDrawn('cpu-modes');
    // The link of an alert names only the resource.
    await open(FULL, '?resource=temperature');
    await isDrawn('temperatures-0');
    await hashHas('tab=other');
  });

  it('points at the same instant in every chart', async () => {
    await open(FULL, '?range=1h');
    await hasAverage('cpu');
    await hasAverage('memory');
    await plot('cpu').hover();
    for (const id of ['cpu', 'memory']) {
      await chart(id).getByRole('columnheader', { name: 'At cursor' }).waitFor();
      await chart(id).getByText(/UTC/).waitFor();
    }
    await stage.page.mouse.move(1, 1);
    await chart('memory').getByRole('columnheader', { name: 'Latest' }).waitFor();
  });

  it('keeps the range in the address, through a reload and back', async () => {
    await open(FULL);
    await isDrawn('cpu');
    await chooseRange(stage.page, '1 h');
    await hashHas('range=1h');
    await chooseRange(stage.page, '2 y');
    await hashHas('range=2y');
    await stage.page.reload();
    await hasRange('Last 2 years');
    await stage.page.goBack();
    await hasRange('Last hour');
  });

  journey('zooms all charts to what is drawn with the pointer, and back', async () => {
    const { page } = stage;
    const area = chart('cpu').locator('.u-over');
    let box;
    const at = (share) => [box.x + box.width * share, box.y + box.height / 3];
    // A notice may push the chart away under the pointer, which extends a selection to the edge.
    await until(async () => {
      await open(FULL, '?range=6h');
      await hasAverage('cpu');
      box = await area.boundingBox();
      await page.mouse.move(...at(0.4));
      const watched = await area.evaluateHandle((one) => {
        const pointer = { hasStayed: one.matches(':hover') };
        one.addEventListener('mouseleave', () => (pointer.hasStayed = false), { once: true });
        return pointer;
      });
      await page.mouse.down();
      await page.mouse.move(...at(0.9), { steps: 5 });
      await page.mouse.up();
      return (await watched.jsonValue()).hasStayed;
    });
    await hashHas('from=');
    const [from, to] = [query().get('from'), query().get('to')];
    const length = Number(to) - Number(from);
    assert.ok(Math.abs(length - 180 * MINUTE_MS) < 6 * MINUTE_MS, `half of 6 h, not ${length} ms`);
    for (const id of ['cpu', 'load']) {
      await until(async () => (await plot(id).getAttribute('aria-valuemin')) === from);
    }
    await stage.picture('host-zoomed');
    // Wait until the chart is at its original position. It is lower only while its host is late.
    await until(async () => (await chart('cpu').locator('.u-over').boundingBox()).y <= box.y);
    await page.mouse.dblclick(...at(0.5));
    await until(() => hash().endsWith('?range=6h'));
    await page.goBack();
    await hashHas('from=');
    await page.getByRole('button', { name: 'Reset zoom' }).click();
    await until(() => !hash().includes('from='));
  });

  it('zooms and moves by keyboard', async () => {
    const { page } = stage;
    await open(FULL, '?range=1h');
    await hasAverage('cpu');
    await plot('cpu').focus();
    await page.keyboard.press('-');
    await until(() => hash().endsWith('?range=6h'));
    await page.keyboard.press('+');
    await until(() => hash().endsWith('?range=1h'));
    await page.keyboard.press('Home');
    await page.keyboard.press('ArrowRight');
    assert.match((await plot('cpu').getAttribute('aria-valuetext')) ?? '', /CPU \d/);
    await page.keyboard.press('Shift+ArrowLeft');
    await hashHas('from=');
    await page.keyboard.press('Escape');
    await until(() => hash().endsWith('?range=1h'));
    const isFocused = await plot('cpu').evaluate((one) => one === document.activeElement);
    assert.ok(isFocused, 'the chart lost the focus');
  });

  it('has a minimum and a maximum of several interfaces together, and of each', async () => {
    await open(EDGE, '?range=6h&tab=network');
    await hasHistory(stage.page, 'network');
    const values = (id) => chart(id).locator('tbody tr').first().locator('td').allTextContents();
    const together = async () => (await values('network')).map((text) => text.trim()).join();
    await until(async () => (await together()) === Array(4).fill('180.0\u00a0kB/s').join());
    await stage.page.getByText('Traffic by interface (2)').click();
    await hasAverage('network-eth1');
    const [, least, , most] = await values('network-eth1');
    assert.match(least, /\d/);
    assert.match(most, /\d/);
  });

  it('has one row of tabs and its first chart on a phone’s first screen', async () => {
    const { page } = stage;
    await page.setViewportSize({ width: 390, height: 800 });
    await open(FULL);
    await isDrawn('cpu');
    const tabs = page.getByRole('navigation', { name: 'Sections of this host' }).getByRole('link');
    assert.equal((await tabs.first().boundingBox()).y, (await tabs.last().boundingBox()).y);
    await until(async () => {
      const { y, height } = await plot('cpu').boundingBox();
      // The navigation covers the lower edge.
      return y + height <= 740;
    });
  });

  it('fits every screen', async () => {
    const { page } = stage;
    for (const width of [360, 2560, 3840]) {
      await page.setViewportSize({ width, height: 900 });
      await open(FULL, '?range=24h&tab=all');
      await hasAverage('temperatures-0');
      for (const colorScheme of ['dark', 'light']) {
        await page.emulateMedia({ colorScheme });
        assert.ok((await overflow(page)) <= 0, `${width} px wide, ${colorScheme}`);
        await stage.picture(`host-${width}-${colorScheme}`, { fullPage: true });
      }
    }
  });

  for (const theme of ['light', 'dark']) {
    it(`is printed from the ${theme} theme with every chart whole and legible, light on paper`, async () => {
      const page = await stage.useNewPage({ theme });
      await open(FULL, '?range=15m&tab=all');
      await hasAverage('temperatures-0');
      const headings = await page.locator('[data-chart] h3').allTextContents();
      // A single live sample gives an average too, so wait for `data-step`, which a chart has once
      // its history is loaded.
      const resolutions = page.locator('[data-chart][data-step]');
      await until(async () => (await resolutions.count()) === headings.length);
      const isOnScreen = async () => {
        const points = [0.2, 0.35, 0.5, 0.65, 0.8].map((share) => ({ share }));
        const strengths = await strengthsAt(page, 'cpu', '--line-1', points);
        return strengths.filter((strength) => strength > 0.9).length >= 3;
      };
      await until(isOnScreen);
      const width = () =>
        chart('cpu')
          .locator('canvas')
          .evaluate((canvas) => canvas.width);
      const before = await width();
      const sheets = readPaper(await page.pdf({ format: 'A4' }));

      const texts = sheets.flatMap((sheet) => sheet.texts);
      const written = texts.map(({ words }) => words.trim());
      for (const heading of headings) assert.ok(written.includes(heading), heading);
      for (const words of [FULL, 'Uptime', '100%', 'postgres']) {
        assert.ok(written.includes(words), `${words} is not among ${written.join(', ')}`);
      }
      for (const { words, colour, size } of texts) {
        assert.ok(contrastOnWhite(colour) >= 4.5, `${words} is too pale: ${colour}`);
        assert.ok(size >= 7, `${words} is only ${size} points high`);
      }

      // Charts are printed as vector lines in the light colours, not as images of the screen.
      const images = sheets.reduce((sum, { pictures }) => sum + pictures, 0);
      assert.equal(images, 0);
      const isOfResource = ({ colour }) =>
        LINES_ON_PAPER.some((rgb) => colour.every((part, i) => Math.abs(part * 255 - rgb[i]) < 2));
      const drawn = sheets.flatMap((sheet) =>
        sheet.lines.filter(isOfResource).map((line) => ({ ...line, sheet })),
      );
      const wide = drawn.filter(({ left, right, sheet }) => right - left > sheet.width / 2);
      // A line belongs to the nearest heading above it.
      const headingOf = ({ top, sheet }) =>
        sheet.texts
          .filter(({ words, bottom }) => headings.includes(words.trim()) && bottom > top)
          .sort((a, b) => a.bottom - b.bottom)[0];
      assert.equal(
        new Set(wide.map(headingOf)).size,
        headings.length,
        'a line over most of the sheet for each chart',
      );
      for (const { left, right, bottom, top, sheet } of wide) {
        assert.ok(left >= 0 && right <= sheet.width, `from ${left} to ${right}`);
        assert.ok(bottom >= 0 && top <= sheet.height, `from ${bottom} to ${top}`);
      }

      // Afterwards the screen is as before, in its own colours.
      await until(async () => (await isOnScreen()) && (await width()) === before);
    });
  }

  it('says when a host sends its CPU only, or nothing any more', async () => {
    const { page } = stage;
    await open(TERSE);
    await page.getByText('This host reports only CPU usage').waitFor();
    assert.equal(await page.locator('figure').count(), 1);
    await stage.picture('host-terse');
    await open(SILENT);
    await page.locator('[data-freshness="late"]').waitFor();
    await page.getByText('Last seen').waitFor();
    await page.getByRole('heading', { name: 'Last known metrics' }).waitFor();
    await stage.picture('host-silent');
  });
});
