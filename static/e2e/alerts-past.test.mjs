/** Tests the history of alerts, the alerts on a host's page, and their layout on any screen. */

import assert from 'node:assert/strict';
import { before, beforeEach, describe } from 'node:test';
import { it, journey, overflow, resize, until, useStage } from './harness.mjs';
import { hostName, hostNames } from './hosts.mjs';
import { alertsOf, startObserved } from './observer.mjs';
import { readPaper } from './paper.mjs';

const HOST = hostName(0);
const HOSTS = hostNames(40);

const MINUTE_MS = 60_000;

/** The number of past alerts. The list shows 50 per page. */
const PAST = 130;
const PAGES = [50, 50, 30];
const PAST_OF_HOST = 4;

describe('past alerts', () => {
  const stage = useStage({ sharesPage: true });
  let server;
  let observer;
  let page;
  /** Ids of twelve active alerts, the newest first. */
  let ids;

  before(async () => {
    ({ server, observer } = await startObserved(stage, 'alerts-past', HOSTS));
    await publishPast();
    ids = await observer.raise(alertsOf(HOSTS.slice(0, 12)));
    // Give some rows as much text as a row can have.
    const note = 'The disk is being replaced, see the log of this week';
    for (const id of ids.slice(1, 3)) await observer.acknowledge(id, { by: 'Ada Lovelace', note });
    const silence = { host: hostName(1), for_ms: 3_600_000, by: 'Grace', reason: 'planned work' };
    const address = new URL('api/v1/silences', server.url);
    await fetch(address, { method: 'POST', body: JSON.stringify(silence) });
    await observer.isKnown();
  });

  beforeEach(() => {
    page = stage.page;
  });

  /**
   * Publishes one alert for every 50 minutes. The hosts take turns, and each alert ends within half
   * an hour.
   */
  async function publishPast() {
    const nowMs = Date.now();
    for (let first = 0; first < PAST; first += HOSTS.length) {
      const some = alertsOf(HOSTS.slice(0, PAST - first));
      const begins = some.map((_, i) => nowMs - (first + i + 1) * 50 * MINUTE_MS);
      const raised = await observer.raise(
        some.map((alert, i) => ({ ...alert, since_ms: begins[i] })),
      );
      for (const [i, id] of raised.entries()) {
        if (i % 5 === 0) await observer.acknowledge(id, { by: 'Ada', at_ms: begins[i] + 9_000 });
        await observer.clear([id], begins[i] + (1 + (i % 30)) * MINUTE_MS);
      }
    }
  }

  const openHost = () => page.goto(`${server.url}#/hosts/${HOST}?range=6h`);
  const row = (id) => page.locator(`[data-alert="${id}"]`);
  const rows = () => page.locator('[data-alert]');
  const has = (count) => until(async () => (await rows().count()) === count);
  const dialog = () => page.getByRole('dialog');

  async function searchHost() {
    const host = page.getByRole('combobox', { name: 'Host' });
    await host.fill(HOST);
    await host.press('Enter');
  }

  journey('fill several pages and can be filtered', async () => {
    await page.goto(`${server.url}#/alerts`);
    await page.getByRole('link', { name: 'History' }).click();
    await has(PAGES[0]);
    const newest = await rows().first().getAttribute('data-alert');
    await page.getByText('Acknowledged by Ada').first().waitFor();
    for (const count of PAGES.slice(1)) {
      const before = await rows().first().getAttribute('data-alert');
      await page.getByRole('button', { name: 'Older' }).click();
      await until(async () => (await rows().first().getAttribute('data-alert')) !== before);
      await has(count);
    }
    assert.equal(await page.getByRole('button', { name: 'Older' }).count(), 0);
    await page.goBack();
    await has(PAGES[1]);
    await page.getByRole('button', { name: 'Newest' }).click();
    await until(async () => (await rows().first().getAttribute('data-alert')) === newest);
    await searchHost();
    await has(PAST_OF_HOST);
    await page.getByLabel('Type').selectOption('Monitoring down');
    await page.getByRole('button', { name: 'Clear filters' }).click();
    await has(PAGES[0]);
  });

  it('are printed in words with each chart', async () => {
    await openHost();
    await page.locator('[data-chart="cpu"] [data-mark]').first().waitFor();
    const sheets = readPaper(await page.pdf({ format: 'A4' }));
    const written = sheets.flatMap(({ texts }) => texts.map(({ words }) => words.trim()));
    assert.ok(
      written.some((words) => words.startsWith('CPU at 96%, ')),
      written.join(', '),
    );
    // Buttons are of no use on paper.
    assert.ok(!written.includes('Acknowledge'), written.join(', '));
  });

  it('are legible with the active ones on every screen', async () => {
    for (const [name, hash, complete] of [
      ['active', '#/alerts', '[data-alert]'],
      ['history', '#/alerts?show=history', '.ending'],
      ['silences', '#/alerts?show=silences', '[data-silence]'],
      ['host', `#/hosts/${HOST}?range=6h`, '[data-chart=cpu]:has([data-mark]) canvas'],
    ]) {
      await page.goto(server.url + hash);
      await page.locator(complete).first().waitFor();
      for (const width of [360, 2560, 1280]) {
        await resize(page, width, 900);
        await until(async () => (await overflow(page)) <= 0);
        await page.locator(complete).first().waitFor();
        const cut = await rows().evaluateAll((all) =>
          all
            .filter((row) => row.scrollHeight > row.clientHeight + 1)
            .map((row) => row.textContent),
        );
        assert.deepEqual(cut, [], `rows of ${name} that are cut at ${width} px`);
      }
      await stage.isAccessible(`alerts-${name}`, { inBothThemes: name === 'active' });
    }
  });

  it('are marked with the active ones on the charts of their resources', async () => {
    page = await stage.useNewPage();
    await openHost();
    await page.getByRole('table', { name: 'Active alerts' }).getByText('CPU at 96%').waitFor();
    const marks = (chart) => page.locator(`[data-chart="${chart}"] [data-mark]`);
    await until(async () => (await marks('cpu').count()) === 2);
    assert.equal(await marks('memory').count(), 0);
    const [id] = await observer.raise([{ host: HOST, kind: 'silent' }]);
    // An offline alert is about the whole host, so every chart marks it.
    for (const chart of ['cpu', 'memory', 'load', 'network', 'disks-0']) {
      await until(async () => (await marks(chart).count()) > 0);
    }
    await marks('memory').first().focus();
    const tip = page.locator('[data-chart=memory] .tip');
    await tip.getByText(/^Offline, .* – now$/).waitFor();
    await stage.picture('alerts-marks');
    await observer.clear([id]);
    await tip.getByText(/– now$/).waitFor({ state: 'detached' });
    // The mark of a cleared alert comes with the server's next response.
    await until(async () => (await marks('memory').count()) === 1);
    await marks('cpu').first().focus();
    await page.keyboard.press('ArrowRight');
    await page.keyboard.press('ArrowLeft');
    await page.keyboard.press('Enter');
    const hash = () => page.evaluate(() => location.hash);
    await until(async () => (await hash()).includes('from='));
    // Escape closes the dialog without also zooming out the chart behind it.
    const zoomed = await hash();
    await row(ids[0])
      .getByRole('button', { name: /^Silence/ })
      .click();
    await dialog().waitFor();
    await page.keyboard.press('Escape');
    await dialog().waitFor({ state: 'detached' });
    assert.equal(await hash(), zoomed);
    await row(ids[0])
      .getByRole('button', { name: /^Acknowledge/ })
      .click();
    await dialog().getByLabel('Your name').fill('Grace');
    await dialog().locator('button[type=submit]').click();
    await row(ids[0]).getByText('Acknowledged by Grace').waitFor();
  });
});
