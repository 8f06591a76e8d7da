/**
 * Tests what charts show from history and not from the live view: old samples, roll-ups and late
 * samples.
 */

import assert from 'node:assert/strict';
import { before, describe } from 'node:test';
import { Publisher } from './bus.mjs';
import { chooseRange, menuHas, newestInstants, pixelsAt, strengthsAt } from './charts.mjs';
import { brokerUrl, it, startAll, startSimulation, until, useStage } from './harness.mjs';

const BROKER = brokerUrl('history');

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

const INTERVAL_MS = 1_000;

const ROLL_UP_MS = 10_000;

/** The times from `fromMs` up to `toMs`, `stepMs` apart. */
const instantsOf = (fromMs, toMs, stepMs) =>
  Array.from({ length: Math.ceil((toMs - fromMs) / stepMs) }, (_, i) => fromMs + i * stepMs);

/** A single point of a chart is at least this wide. */
const POINT_MS = 100;

/** A sample this far behind a newer one counts as late. */
const LATE_MS = 2_000;

describe('history on the page of a host', () => {
  const stage = useStage({ sharesPage: true });
  let server;
  let publisher;

  before(async () => {
    server = stage.keep(await startAll({ brokerUrl: BROKER }));
    publisher = stage.keep(await Publisher.connect(BROKER));
  });

  const chart = () => stage.page.locator('[data-chart="cpu"]');
  const open = async (host, query) => {
    await stage.page.goto(`${server.url}#/hosts/${host}?${query}`);
    await chart().locator('canvas').waitFor();
  };

  /** The number of samples of `host` that the API has between two times. */
  const samplesIn = async (host, fromMs, toMs) => {
    const range = `from=${Math.round(fromMs)}&to=${Math.round(toMs)}`;
    const address = `${server.url}api/v1/hosts/${host}/history?resource=cpu&points=1000&${range}`;
    const response = await fetch(address);
    if (!response.ok) return 0;
    const [series] = (await response.json()).series;
    return series.samples.reduce((sum, count) => sum + count, 0);
  };

  it('draws a line of averages in a band from the lowest to the highest, two years back', async () => {
    const { page } = stage;
    // In each of three hours one sample is low and one is high.
    const firstMs = Math.floor((Date.now() - 700 * DAY_MS) / HOUR_MS) * HOUR_MS;
    const hours = [0, 1, 2].map((hour) => firstMs + hour * HOUR_MS);
    const values = [20, 80];
    const sample = (timestamp_ms, cpu_percentage) => ['old-host', { timestamp_ms, cpu_percentage }];
    // Send a current sample first, as a tracker with a backlog does. It shows that the host's clock
    // is right.
    await publisher.measures([sample(Date.now(), 5)]);
    await publisher.measures(
      hours.flatMap((hourMs) => values.map((cpu, i) => sample(hourMs + i * 60_000, cpu))),
    );
    const count = 1 + hours.length * values.length;
    await until(async () => (await samplesIn('old-host', 0, Date.now())) === count);

    const strengths = async (percentages) => {
      const points = percentages.map((percentage) => ({ instantMs: hours[1], percentage }));
      return strengthsAt(page, 'cpu', '--line-1', points);
    };
    const isBand = (strength) => strength > 0.1 && strength < 0.4;
    await open('old-host', `from=${firstMs - 6 * HOUR_MS}&to=${firstMs + 8 * HOUR_MS}`);
    await until(async () => {
      const [average, ...within] = await strengths([50, 25, 35, 65, 75]);
      return average > 0.9 && within.every(isBand);
    });
    assert.deepEqual(await strengths([86, 92]), [0, 0], 'the band ends');
    assert.ok(Math.max(...(await strengths([8, 14]))) < 0.15, 'only the fill is below the band');
    await stage.picture('history-band');
    const cells = await chart().locator('tbody td').allTextContents();
    assert.deepEqual(
      cells.map((cell) => cell.trim()),
      ['50.0%', '20.0%', '50.0%', '80.0%'],
    );

    // In a range of two years, all those samples fall into one point.
    await chooseRange(page, '2 y');
    await until(() => new URL(page.url()).hash.endsWith('range=2y'));
    await until(async () => {
      const months = [-20, 0, 100, 300].map((days) => firstMs + days * DAY_MS);
      const [before, then, ...after] = await pixelsAt(page, 'cpu', months);
      return then > 0 && [before, ...after].every((count) => count === 0);
    });
    const [fromMs, toMs] = await Promise.all(
      ['aria-valuemin', 'aria-valuemax'].map(async (name) =>
        Number(await chart().locator('[data-plot]').getAttribute(name)),
      ),
    );
    assert.equal(toMs - fromMs, 730 * DAY_MS);
    assert.ok(Math.abs(toMs - Date.now()) < DAY_MS, 'it ends now');
    await stage.picture('history-two-years');
  });

  it('shows a spike of one second of the day before, and zooms in to that second', async () => {
    const { page } = stage;
    const spikeMs = Math.floor((Date.now() - DAY_MS - HOUR_MS) / INTERVAL_MS) * INTERVAL_MS;
    const [fromMs, toMs] = [spikeMs - 30_000, spikeMs + 30_000];
    const sample = (timestamp_ms) => [
      'spiky',
      {
        timestamp_ms,
        cpu_percentage: timestamp_ms === spikeMs ? 97 : 2,
        load_average: [0.004, 1, 1],
      },
    ];
    await publisher.measures([Date.now(), ...instantsOf(fromMs, toMs, INTERVAL_MS)].map(sample));
    await until(async () => (await samplesIn('spiky', fromMs, toMs)) === 60);
    const hasCell = (id, name) =>
      page
        .locator(`[data-chart="${id}"]`)
        .getByRole('cell', { name, exact: true })
        .first()
        .waitFor();
    await open('spiky', 'range=7d');
    await hasCell('cpu', '97.0%');
    await open('spiky', `from=${fromMs}&to=${toMs}&tab=all`);
    await menuHas(chart(), 'Every sample is shown');
    await hasCell('load', '<0.01');
    await stage.picture('history-seconds');
    const plot = chart().locator('[data-plot]');
    await plot.press('Home');
    for (let i = 0; i < 3; i += 1) await plot.press('PageUp');
    await until(async () => (await plot.getAttribute('aria-valuenow')) === String(spikeMs));
    assert.match(await plot.getAttribute('aria-valuetext'), /97\.0%/);
  });

  it('shows a spike of one minute plainly at 30 days, also of a container', async () => {
    const { page } = stage;
    const spikeMs = Math.floor((Date.now() - 10 * DAY_MS) / HOUR_MS) * HOUR_MS;
    const [fromMs, toMs] = [spikeMs - 4 * HOUR_MS, spikeMs + 4 * HOUR_MS];
    const columns = [{ name: 'cpu', unit: '%', part_of: 'cpu' }];
    const sample = (timestamp_ms) => {
      const cpu = timestamp_ms === spikeMs ? 100 : 2;
      const items = [{ name: 'job', values: [cpu] }];
      const lists = [{ kind: 'container', every_ms: 60_000, columns, items }];
      return ['peaky', { timestamp_ms, cpu_percentage: cpu, lists }];
    };
    await publisher.measures([Date.now(), ...instantsOf(fromMs, toMs, 60_000)].map(sample));
    await until(async () => (await samplesIn('peaky', fromMs, toMs)) === 480);
    // A stacked chart has a new item only once history has written the item's name.
    const stack = `hosts/peaky/history?stack=container:*:cpu&from=${fromMs}&to=${toMs}`;
    await until(async () => {
      const { series } = await (await fetch(`${server.url}api/v1/${stack}`)).json();
      return series[0]?.maximum.includes(100);
    });
    await open('peaky', 'range=30d');
    const points = [-2, 0, 2].map((hours) => ({
      instantMs: spikeMs + hours * HOUR_MS,
      percentage: 75,
    }));
    for (const id of ['cpu', 'container-*:cpu']) {
      await page
        .locator(`[data-chart="${id}"] td[data-column=maximum]`, { hasText: /^100/ })
        .waitFor();
      await until(async () => Math.max(...(await strengthsAt(page, id, '--line-1', points))) > 0.4);
    }
  });

  it('draws a line at 100 % as wide as any other', async () => {
    const page = await stage.useNewPage({ deviceScaleFactor: 3 });
    const firstMs = Math.floor((Date.now() - 2 * DAY_MS) / HOUR_MS) * HOUR_MS;
    const sample = (timestamp_ms, cpu_percentage) => ['full', { timestamp_ms, cpu_percentage }];
    const minutes = instantsOf(firstMs, firstMs + HOUR_MS, 60_000);
    await publisher.measures([
      sample(Date.now(), 5),
      ...minutes.map((atMs, i) => sample(atMs, i < 30 ? 100 : 37)),
    ]);
    await until(async () => (await samplesIn('full', firstMs, firstMs + HOUR_MS)) === 60);
    await open('full', `from=${firstMs}&to=${firstMs + HOUR_MS}`);
    const widths = () => pixelsAt(page, 'cpu', [minutes[12], minutes[47]]);
    await until(async () => (await widths())[1] > 0);
    const [atTop, below] = await widths();
    assert.ok(atTop >= 0.75 * below, `${atTop} pixels at 100 %, ${below} below`);
  });

  it('has no gap where only a frozen tab missed samples', async () => {
    const page = await stage.useNewPage();
    const firstMs = Date.now() - 60 * INTERVAL_MS;
    const sample = (sequence) => [
      'awake',
      {
        ...{ run: 'one', sequence, interval_ms: INTERVAL_MS, cpu_percentage: 40 + (sequence % 2) },
        timestamp_ms: firstMs + sequence * INTERVAL_MS,
      },
    ];
    // Block requests for history, which would fill the gap some seconds later.
    await page.route('**/history?*', () => {});
    await publisher.measures([sample(0)]);
    await until(async () => (await samplesIn('awake', firstMs, Date.now())) === 1);
    await open('awake', 'range=15m');
    const tab = await page.context().newCDPSession(page);
    await tab.send('Debugger.enable');
    const isFrozen = new Promise((resolve) => tab.once('Debugger.paused', resolve));
    await tab.send('Debugger.pause');
    await isFrozen;
    await publisher.measures(Array.from({ length: 59 }, (_, i) => sample(i + 1)));
    await until(async () => (await samplesIn('awake', firstMs, Date.now())) === 60);
    await tab.send('Debugger.disable');
    await chart().getByRole('cell', { name: '41.0%' }).first().waitFor();
    const missed = instantsOf(firstMs + 10_000, firstMs + 50_000, 5_000);
    await until(async () => (await pixelsAt(page, 'cpu', missed)).every((count) => count > 0));
  });

  it('leaves a gap where a host was offline, and fills it with samples that come late', async () => {
    const { page } = stage;
    const host = 'lone-0001';
    const startLone = () => startSimulation(BROKER, { hosts: 1, prefix: 'lone-' });
    const newest = (count) => newestInstants(page, 'cpu', count);
    const lone = stage.use(startLone());
    // The browser logs an error when it asks for the history of an unknown host.
    await until(async () => (await fetch(`${server.url}api/v1/hosts/${host}/history`)).ok);
    await open(host, 'range=5m');
    await until(async () => new Set(await newest(4)).size === 4);
    await lone.stop();
    await page.locator('[data-freshness="late"]').waitFor();
    const [last] = await newest(1);
    // A shorter gap may lie between two roll-ups that both have samples.
    await until(() => Date.now() > last + 2 * ROLL_UP_MS);
    stage.use(startLone());
    let again;
    await until(async () => {
      [again] = await newest(1);
      return again > last;
    });
    const inGap = [0.3, 0.4, 0.5, 0.6].map((share) => last + share * (again - last));
    const hasGap = async () => {
      const isDrawn = async (instants) => (await pixelsAt(page, 'cpu', instants)).some(Boolean);
      // A roll-up is drawn in the middle of its 10 s, so up to 5 s from its samples.
      const before = instantsOf(last - ROLL_UP_MS, last + ROLL_UP_MS / 2, POINT_MS);
      const after = instantsOf(again - ROLL_UP_MS / 2, again + ROLL_UP_MS, POINT_MS);
      return (await isDrawn(before)) && !(await isDrawn(inGap)) && (await isDrawn(after));
    };
    await until(hasGap);
    await stage.picture('history-gap-live');
    // The dashboard requests a past range only once, so wait until history has passed its end.
    // Counting samples would not work, as a stalled host has fewer.
    const endMs = again + ROLL_UP_MS;
    await until(async () => Date.now() > endMs && (await samplesIn(host, endMs, Date.now())) > 0);
    await open(host, `from=${last - ROLL_UP_MS}&to=${again + ROLL_UP_MS}`);
    await page.reload();
    await chart().locator('canvas').waitFor();
    await until(hasGap);
    await open(host, 'range=5m');
    // A tracker sends such late samples when it can reach the broker again.
    const late = instantsOf(last + INTERVAL_MS, again - LATE_MS, INTERVAL_MS);
    const sample = (timestamp_ms) => [
      host,
      { timestamp_ms, interval_ms: INTERVAL_MS, cpu_percentage: 50 },
    ];
    await publisher.measures(late.map(sample));
    const filled = late.filter((at) => at > last + 6 * INTERVAL_MS && at < again - 6 * INTERVAL_MS);
    assert.notEqual(filled.length, 0);
    await until(async () => (await pixelsAt(page, 'cpu', filled)).every((count) => count > 0));
    await stage.picture('history-filled');
    await page.getByRole('link', { name: 'System' }).click();
    await until(async () => {
      const counts = await page.getByText(/^\d+ samples$/).allTextContents();
      return counts.some((text) => Number.parseInt(text, 10) >= late.length);
    });

    // The table marks the host while late samples arrive.
    await page.goto(`${server.url}#/`);
    const mark = page.locator(`[data-host="${host}"]`).getByText('back-filling', { exact: true });
    let sent = 0;
    await until(async () => {
      await publisher.measures([sample(last - HOUR_MS + sent++)]);
      return mark.isVisible();
    });
    assert.match(await mark.getAttribute('title'), /^Samples taken while .*, \d+ so far\./);
    await stage.picture('history-back-filling');
    await mark.waitFor({ state: 'detached' });
  });
});
