/**
 * Tests finding hosts in a fleet whose values are all known, and how many actions common tasks
 * take.
 */

import assert from 'node:assert/strict';
import { before, describe } from 'node:test';
import { Publisher } from './bus.mjs';
import { brokerUrl, it, overflow, startAll, until, useStage } from './harness.mjs';
import { hostNames, measureOf } from './hosts.mjs';
import { tabTo } from './menu.mjs';
import { Observer } from './observer.mjs';
import { readPaper } from './paper.mjs';

/**
 * The published hosts. The server's own host, `OWN`, is one more. Its values are unknown, so no
 * test looks at them.
 */
const NAMES = hostNames(200);
const OWN = 'this-machine';

const named = (...shorts) =>
  shorts.map((short) => NAMES.find((one) => one.startsWith(`${short}.`)));

/** The hosts with high CPU usage, the busiest first. */
const BUSY = named('db-10', 'web-3', 'api-7', 'mail-2', 'edge-9');
const [DB_1, WEB_1, WEB_2, FULL] = named('db-1', 'web-1', 'web-2', 'store-4');
const DATABASES_IN_AMS = named('db-2', 'db-7', 'db-12', 'db-17');
const ALERTED = named('cache-5', 'queue-6');

function measure(host) {
  const still = measureOf(host, { interval_ms: 3_600_000 });
  if (BUSY.includes(host)) return { ...still, cpu_percentage: 99 - BUSY.indexOf(host) };
  if (host !== FULL) return still;
  return { ...still, disks: [{ mount_point: '/', total_bytes: 100, used_bytes: 97 }] };
}

describe('a known fleet', () => {
  const stage = useStage();
  let server;

  before(async () => {
    const url = brokerUrl('fleet');
    server = stage.keep(await startAll({ brokerUrl: url, args: ['--host', OWN] }));
    const publisher = stage.keep(await Publisher.connect(url));
    await publisher.measures(NAMES.map((host) => [host, measure(host)]));
    const observer = stage.keep(new Observer(publisher, server.url));
    // Without heartbeats, a banner would appear during some test and move the rows.
    await observer.live();
    await observer.raise(ALERTED.map((host) => ({ host, kind: 'clock' })));
    await observer.isKnown();
  });

  const grid = () => stage.page.getByRole('grid', { name: 'Hosts' });
  const filter = () => stage.page.locator('input[aria-label="Filter hosts"]');
  const row = (host) => stage.page.locator(`[data-host="${host}"]`);
  const box = (host) => stage.page.getByRole('checkbox', { name: `Compare ${host}` });
  const link = (name) => stage.page.getByRole('link', { name, exact: true });
  const heading = (column) => stage.page.locator(`[data-column="${column}"]`);
  const options = () =>
    stage.page.getByRole('listbox', { name: 'Suggestions' }).getByRole('option');
  const hash = () => stage.page.evaluate(() => decodeURIComponent(location.hash));
  const isAt = (address) => until(async () => (await hash()) === address);
  const hasFocus = (locator) => locator.evaluate((one) => one === document.activeElement);
  const hasRows = (count) =>
    until(async () => (await grid().getAttribute('aria-rowcount')) === String(count));

  /** Loads the dashboard afresh, even if only the hash differs. */
  async function load(address) {
    if (stage.page.url() !== 'about:blank') await stage.page.goto('about:blank');
    await stage.page.goto(`${server.url}#${address}`);
  }

  async function open(query = '') {
    await load(`/?${query}`);
    await hasRows(NAMES.length + 1);
    await stage.page.locator('[data-count="warning"]', { hasText: '2' }).waitFor();
  }

  /** The hosts on the screen, from the top. */
  async function shown() {
    const hosts = await stage.page.evaluate(() =>
      [...document.querySelectorAll('[data-host]')]
        .sort((one, other) => Number(one.ariaRowIndex) - Number(other.ariaRowIndex))
        .map((one) => one.dataset.host),
    );
    return hosts.filter((host) => host !== OWN);
  }
  const lists = (hosts) =>
    until(async () => (await shown()).sort().join() === hosts.toSorted().join());
  const beginsWith = (hosts) =>
    until(async () => (await shown()).slice(0, hosts.length).join() === hosts.join());

  /** Runs the actions of a task, and asserts that there are at most `most`. */
  async function job(most, ...actions) {
    assert.ok(actions.length <= most, `${actions.length} actions`);
    for (const action of actions) await action();
  }
  const click = (locator) => () => locator.click();
  const press = (key) => () => stage.page.keyboard.press(key);
  /** An action that types `text` into the filter. A line break presses Enter. */
  const search = (text) => () => stage.page.keyboard.type(`/${text}`);
  /** An action that presses Enter on a control, which must be at most three presses of Tab away. */
  const enter = (locator) => async () => {
    await tabTo(stage.page, locator, 3);
    await stage.page.keyboard.press('Enter');
  };

  it('shows the five busiest hosts in one action', async () => {
    for (const action of [click(heading('cpu').getByRole('button')), press('c')]) {
      await open('sort=name');
      await job(1, action);
      await beginsWith(BUSY);
    }
  });

  it('shows all databases of a zone in two actions', async () => {
    await open('sort=name');
    await job(1, search('role:db place:ams'));
    await lists(DATABASES_IN_AMS);

    await open('sort=cpu');
    const label = (host, value) => row(host).getByRole('link', { name: value, exact: true });
    await job(2, click(label(BUSY[0], 'db')), click(label(DATABASES_IN_AMS[0], 'ams')));
    await lists(DATABASES_IN_AMS);
    assert.equal(await filter().inputValue(), 'role:db place:ams');
  });

  it('compares two hosts in three actions', async () => {
    await open('sort=cpu');
    const [one, other] = BUSY;
    await job(3, click(box(one)), click(box(other)), click(link('Compare 2 hosts')));
    await isAt(`#/compare?hosts=${one},${other}`);

    await open();
    await job(2, search('web-1,web-2'), async () => {
      await lists([WEB_1, WEB_2]);
      await enter(link('Compare'))();
    });
    await isAt(`#/compare?hosts=${WEB_1},${WEB_2}`);
  });

  it('opens a named host in one action, although a busier one has a longer name', async () => {
    await open('sort=cpu');
    await job(1, search('db-1\n'));
    await isAt(`#/hosts/${DB_1}`);
    await stage.page.getByRole('heading', { name: DB_1 }).waitFor();
    await stage.page.goBack();
    await beginsWith([DB_1, BUSY[0]]);
    await until(() => hasFocus(filter()));
    await job(1, click(link(DB_1)));
    await isAt(`#/hosts/${DB_1}`);
  });

  it('suggests fields and labels', async () => {
    const { page } = stage;
    await open();
    await search('ro')();
    await options().getByText('role:', { exact: true }).waitFor();
    await page.keyboard.press('ArrowDown');
    await page.keyboard.type('\nd');
    await page.keyboard.press('ArrowDown');
    const active = page.getByRole('option', { name: 'role:db 20 hosts', selected: true });
    const combobox = page.getByRole('combobox', { name: 'Filter hosts', expanded: true });
    const id = await active.getAttribute('id');
    assert.equal(await combobox.getAttribute('aria-activedescendant'), id);
    await stage.isAccessible('suggestions');
    await page.keyboard.type('\nam');
    await options().getByText('place:ams').click();
    await lists(DATABASES_IN_AMS);
    await page.keyboard.type('le');
    await options().first().waitFor();
    await page.keyboard.press('Escape');
    await options().first().waitFor({ state: 'detached' });
    assert.equal(await filter().inputValue(), 'role:db place:ams le');
  });

  it('picks at most eight hosts by keyboard', async () => {
    const { page } = stage;
    await open('sort=name');
    await search('role:web')();
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: WEB_1 }).waitFor();
    await page.goBack();
    await until(() => hasFocus(filter()));
    await hasRows(20);
    for (let i = 0; i < 9; i += 1) {
      await page.keyboard.press('ArrowDown');
      await page.keyboard.press('Space');
    }
    const hosts = named(...Array.from({ length: 9 }, (_, i) => `web-${i + 1}`));
    assert.ok(await box(hosts.pop()).isDisabled());
    await stage.picture('picked');
    await enter(link('Compare 8 hosts'))();
    await isAt(`#/compare?hosts=${hosts}`);
  });

  it('has a column for each label where there is space, and cuts names last', async () => {
    const page = await stage.useNewPage({ width: 1920 });
    await open();
    await heading('label:role').getByRole('button').click();
    await beginsWith(named('api-1', 'api-2'));
    await filter().fill('worker-2');
    for (const width of [980, 700]) {
      await page.setViewportSize({ width, height: 800 });
      const [longest] = named('worker-20');
      await row(longest).getByRole('link', { name: 'worker', exact: true }).waitFor();
      await until(() => link(longest).evaluate((name) => name.scrollWidth <= name.clientWidth));
      await heading('label:role').waitFor({ state: 'detached' });
    }
    // On a phone the status shares the name's line, so the domain may be cut.
    await page.setViewportSize({ width: 360, height: 800 });
    await until(() =>
      link(named('worker-20')[0]).evaluate(
        (name) => name.firstElementChild.offsetWidth < name.clientWidth,
      ),
    );
  });

  it('has eight healthy hosts on a phone’s first screen', async () => {
    const page = await stage.useNewPage();
    await page.setViewportSize({ width: 390, height: 844 });
    await load('/?q=role:worker');
    await hasRows(20);
    const navigation = await page.getByRole('navigation').first().boundingBox();
    const { y, height } = await page.locator('[data-host]').nth(7).boundingBox();
    assert.ok(y + height <= navigation.y, `${y + height} px of ${navigation.y}`);
  });

  it('has the actions of a host in its row', async () => {
    await load(`/?q=${DB_1}`);
    await row(DB_1)
      .getByRole('button', { name: `Actions for ${DB_1}` })
      .click();
    await row(DB_1)
      .getByRole('button', { name: /^Silence/ })
      .click();
    await stage.page.getByRole('dialog').getByText(DB_1).first().waitFor();
  });

  it('returns to the same scroll position and focus', async () => {
    const { page } = stage;
    const [host] = named('db-5');
    const scrollY = () => page.evaluate(() => window.scrollY);
    await open('sort=name');
    for (const back of [() => page.goBack(), click(link('Back to hosts'))]) {
      // The host is the 65th, and in the upper half of the window.
      await page.evaluate(() => window.scrollTo(0, 64 * 52 + 100));
      // Playwright may scroll again when it retries a click, so the position is read in the event.
      await page.evaluate(() => {
        window.onpointerdown = () => (globalThis.clickedAt = window.scrollY);
      });
      await link(host).click();
      const before = await page.evaluate(() => globalThis.clickedAt);
      assert.ok(before > 2_000);
      await page.getByRole('heading', { name: host }).waitFor();
      await back();
      await row(host).and(page.locator('[aria-selected="true"]')).waitFor();
      await until(async () => (await scrollY()) === before);
      await until(() => hasFocus(grid()));
    }
  });

  it('names the busiest resource on a tile of the map, whose host stays OK', async () => {
    const { page } = stage;
    await page.addInitScript(() => {
      const { prototype } = CanvasRenderingContext2D;
      const { fillText } = prototype;
      globalThis.drawn = [];
      prototype.fillText = function (text, ...position) {
        globalThis.drawn.push(text);
        fillText.call(this, text, ...position);
      };
    });
    await load(`/map?q=${FULL},${WEB_1}`);
    await page.waitForFunction(() =>
      ['Disk 97%', 'OK', 'CPU 12%'].every((text) => globalThis.drawn.includes(text)),
    );
    assert.ok(!(await page.evaluate(() => globalThis.drawn)).includes('Critical'));
  });

  it('prints every host, with headings on each sheet', async () => {
    await open();
    const sheets = readPaper(await stage.page.pdf({ format: 'A4' }));
    const texts = sheets.map((sheet) => sheet.texts.map(({ words }) => words).join(''));
    const paper = texts.join('');
    assert.deepEqual(
      [...NAMES, OWN].filter((host) => !paper.includes(host)),
      [],
    );
    assert.ok(sheets.length <= 8, `${sheets.length} sheets`);
    // The margin below the table may reach one more sheet.
    for (const text of texts.slice(0, -1)) assert.match(text, /Memory.*example\.com/);
  });

  it('begins in the first third of a phone, with five hosts above the navigation', async () => {
    const page = await stage.useNewPage({ width: 390, height: 844, isMobile: true });
    await open();
    // If the server has stalled, a notice takes up space for a moment.
    await until(async () => (await grid().boundingBox()).y < 844 / 3);
    const fifth = await page.locator('[aria-rowindex="5"]').boundingBox();
    const bar = await page.getByRole('navigation', { name: 'Main' }).boundingBox();
    assert.ok(fifth.y + fifth.height <= bar.y && bar.y + bar.height <= 844);
    assert.ok((await overflow(page)) <= 0);
  });
});
