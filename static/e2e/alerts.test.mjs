/** Tests viewing, acknowledging and silencing active alerts, by pointer and by keyboard. */

import assert from 'node:assert/strict';
import { before, beforeEach, describe } from 'node:test';
import { it, journey, until, useStage } from './harness.mjs';
import { hostName, hostNames } from './hosts.mjs';
import { alertsOf, startObserved } from './observer.mjs';

/** The host of the newest alert. It has no other alert. */
const HOST = hostName(0);

/** Only hosts 0 to 59 get alerts. With 120 hosts, the map's cells are too small for text. */
const HOSTS = hostNames(120);

describe('alerts', () => {
  const stage = useStage();
  let server;
  let observer;
  let page;
  /** Ids of the twelve alerts that each test begins with, the newest first. */
  let ids;

  before(async () => {
    ({ server, observer } = await startObserved(stage, 'alerts', HOSTS));
  });

  beforeEach(async () => {
    page = stage.page;
    ids = await observer.reset(alertsOf(HOSTS.slice(0, 12)));
  });

  const open = (query = '') => page.goto(`${server.url}#/alerts${query}`);
  const row = (id) => page.locator(`[data-alert="${id}"]`);
  const rows = () => page.locator('[data-alert]');
  const button = (id, name) => row(id).getByRole('button', { name });
  const listed = (text) => page.getByRole('status').filter({ hasText: text }).waitFor();
  const dialog = () => page.getByRole('dialog');
  const focusedName = () =>
    page.evaluate(() => document.activeElement?.getAttribute('aria-label') ?? '');

  /** Waits for more frames than the list does before it focuses a row. */
  const someFrames = () =>
    page.evaluate(async () => {
      for (let i = 0; i < 15; i += 1) await new Promise(requestAnimationFrame);
    });

  async function submit(name, text) {
    await dialog().getByLabel('Your name').fill(name);
    if (text)
      await dialog()
        .getByLabel(/optional/)
        .fill(text);
    await dialog().locator('button[type=submit]').click();
    // Move the pointer away, as rows keep their positions while it is over the list.
    await page.mouse.move(0, 0);
  }

  journey('are listed, counted everywhere, and lead to the charts of their time', async () => {
    await open();
    await listed('12 alerts, 12 open');
    await page.getByRole('link', { name: /Alerts.*12 open/ }).waitFor();
    await until(async () => /^\(12 alerts.*Resources$/.test(await page.title()));
    await row(ids[0]).getByText('CPU at 96%').waitFor();
    await row(ids[0]).getByText('Critical', { exact: true }).waitFor();
    const time = row(ids[0]).locator('time');
    // The alert began seven minutes ago, and more time passes while the page loads.
    assert.match(await time.textContent(), /^[789]\u00a0min$/);
    assert.match(await time.getAttribute('title'), /UTC$/);
    await row(ids[0]).getByRole('link', { name: 'CPU at 96%' }).click();
    await page.getByRole('link', { name: 'All charts at that time', exact: true }).click();
    await page.getByRole('heading', { name: HOST }).waitFor();
    const { from, to } = await page.evaluate(() =>
      Object.fromEntries(new URLSearchParams(location.hash.split('?')[1])),
    );
    const sinceMs = Date.now() - 7 * 60_000;
    assert.ok(Number(from) < sinceMs && Number(to) > sinceMs, `${from} to ${to}`);
    await page.getByRole('link', { name: 'Back to alerts' }).click();
    await listed('12 alerts');
  });

  it('appear together where there was none', async () => {
    await observer.reset([]);
    await open();
    await page.getByText('No active alerts').waitFor();
    const raised = await observer.raise(
      ['db-7', 'db-8', 'db-9'].map((host) => ({ host, kind: 'silent' })),
    );
    for (const id of raised) await row(id).getByText('is offline').waitFor();
    await someFrames();
    assert.equal(await rows().count(), raised.length);
  });

  journey('are acknowledged by keyboard, with a name that is remembered', async () => {
    await open();
    await button(ids[0], /^Acknowledge/).focus();
    await page.keyboard.press('Enter');
    await dialog().waitFor();
    await stage.isAccessible('acknowledge');
    await page.keyboard.press('Escape');
    await dialog().waitFor({ state: 'detached' });
    await until(async () => (await focusedName()).startsWith('Acknowledge: CPU at 96%'));
    await page.keyboard.press('Enter');
    // Without a name, the dialog stays open.
    await dialog().locator('button[type=submit]').click();
    assert.equal(await dialog().isVisible(), true);
    await submit('Grace', 'looking at it');
    await dialog().waitFor({ state: 'detached' });
    await row(ids[0]).getByText('Acknowledged by Grace').waitFor();
    await row(ids[0]).getByText('looking at it').waitFor();
    await listed('12 alerts, 11 open');
    // The acknowledged row has moved below the open alerts, and the focus has moved with it.
    await until(async () => (await focusedName()).startsWith('Unacknowledge: CPU at 96%'));
    await until(async () => (await row(ids[0]).getAttribute('aria-rowindex')) === '12');
    await page.keyboard.press('ArrowRight');
    await page.keyboard.press('ArrowRight');
    await page.keyboard.press('Enter');
    await button(ids[0], /^Edit note/).press('Enter');
    assert.equal(await dialog().getByLabel(/^Note/).inputValue(), 'looking at it');
    await dialog().getByRole('button', { name: 'Save note' }).waitFor();
    await page.reload();
    await rows()
      .first()
      .getByRole('button', { name: /^Silence/ })
      .click();
    assert.equal(await dialog().getByLabel('Your name').inputValue(), 'Grace');
  });

  it('show what one person does to another, until they end', async () => {
    await observer.reset([]);
    const other = await stage.newPage();
    for (const one of [page, other]) {
      await one.goto(`${server.url}#/alerts`);
      await one.getByRole('heading', { name: 'No active alerts' }).waitFor();
    }
    const cpu = { kind: 'level', resource: 'cpu', level: 'HIGH', percentage: 97 };
    const [id] = await observer.raise([{ host: HOST, ...cpu }]);
    const seenByOther = other.locator(`[data-alert="${id}"]`);
    await row(id).getByText('CPU at 97%').waitFor();
    await until(async () => (await page.title()).startsWith('(1 alert'));

    await button(id, /^Acknowledge/).click();
    await submit('Ada', 'looking at it');
    await seenByOther.getByText('Acknowledged by Ada').waitFor();
    await seenByOther.getByText('looking at it').waitFor();
    await until(async () => !(await other.title()).includes('alert'));

    await seenByOther.getByRole('button', { name: /^Silence/ }).click();
    await other.getByLabel('Your name').fill('Grace');
    await other.getByLabel(/optional/).fill('planned work');
    await other.getByRole('dialog').locator('button[type=submit]').click();
    await other.mouse.move(0, 0);
    await row(id)
      .getByText(/Silenced until/)
      .waitFor();
    await page.getByRole('link', { name: 'Silences' }).click();
    await page.getByText('by Grace').waitFor();
    await page.getByRole('button', { name: /^End the silence of/ }).click();
    await page.getByRole('heading', { name: 'Nothing is silenced' }).waitFor();
    await seenByOther.getByText(/Silenced until/).waitFor({ state: 'detached' });

    await observer.clear([id]);
    await seenByOther.waitFor({ state: 'detached' });
    await other.getByRole('link', { name: 'History' }).click();
    await seenByOther.getByText('Acknowledged by Ada').waitFor();
    await other.context().close();
  });

  journey('are silenced by rule or by host, for any time, until that is ended', async () => {
    await open();
    await button(ids[0], /^Silence/).click();
    await stage.isAccessible('silence');
    await dialog().getByRole('radio', { name: '4 h', exact: true }).check();
    await submit('Grace', 'planned work');
    await row(ids[0])
      .getByText(/Silenced until/)
      .waitFor();
    await listed('12 alerts, 11 open');
    await page.getByRole('link', { name: 'Silences' }).click();
    await page.locator('[data-silence]').getByText(`${HOST}, CPU: threshold crossed`).waitFor();
    await page.getByText('planned work').waitFor();
    await page.getByText(/\s3\u00a0h left/).waitFor();

    await page.getByRole('button', { name: 'Add silence' }).click();
    await dialog().getByLabel('Find a host, label, check or group').fill(hostName(2));
    await dialog().getByLabel('Custom').check();
    await dialog().getByLabel(/Hours/).fill('721');
    await submit('Grace');
    assert.equal(await dialog().isVisible(), true, 'more than 30 days are too many');
    await dialog().getByLabel(/Hours/).fill('48');
    await submit('Grace');
    await page.getByText(/\s1\u00a0d left/).waitFor();
    await stage.picture('silences');

    await page
      .getByRole('button', { name: `End the silence of ${HOST}, CPU: threshold crossed` })
      .click();
    await page
      .getByText(`${HOST}, CPU: threshold crossed`, { exact: true })
      .waitFor({ state: 'detached' });
    assert.equal(await page.evaluate(() => document.activeElement.textContent), 'Add silence');
    await page.getByRole('link', { name: /^Active/ }).click();
    // The other host is still silenced.
    await listed('12 alerts, 11 open');
    assert.doesNotMatch(await row(ids[0]).textContent(), /Silenced/);
  });

  it('are open again when their acknowledgement is taken back', async () => {
    await open();
    await button(ids[0], /^Acknowledge/).click();
    await submit('Grace');
    await listed('12 alerts, 11 open');
    await button(ids[0], /^Unacknowledge/).click();
    await listed('12 alerts, 12 open');
  });

  it('are reached by arrow keys, and the focus stays in place when a row disappears', async () => {
    await open();
    await button(ids[0], /^Acknowledge/).focus();
    await page.keyboard.press('ArrowDown');
    await until(async () => (await focusedName()).startsWith('Acknowledge: Disk / at 93%'));
    await page.keyboard.press('ArrowRight');
    await until(async () => (await focusedName()).startsWith('Silence: Disk / at 93%'));
    const at = (await row(ids[1]).getAttribute('aria-rowindex')) - 1;
    await observer.clear([ids[1]]);
    await row(ids[1]).waitFor({ state: 'detached' });
    await until(
      async () =>
        (await focusedName()).startsWith('Silence: ') &&
        (await rows().nth(at).locator(':focus').count()) === 1,
    );
    await page.keyboard.press('End');
    await until(async () => (await focusedName()).startsWith('Silence: The clock is wrong'));
    // Tab stops in one row only.
    const stops = await page.locator('[role=grid] :is(input, a, button)[tabindex="0"]').count();
    assert.equal(stops, 6);
  });

  it('have columns that are named for screen readers', async () => {
    await open();
    for (const name of [
      /^Status: +Critical/,
      /^Problem: +CPU/,
      /^Host or check: +\S/,
      /^Time: +\d/,
    ]) {
      await row(ids[0]).getByRole('gridcell', { name }).waitFor();
    }
  });

  it('have a menu that the keyboard uses without leaving its row', async () => {
    await open();
    await button(ids[0], /^More actions/).press('Enter');
    await page.keyboard.press('ArrowDown');
    await until(async () => (await focusedName()).startsWith('Edit threshold: CPU at 96%'));
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('Enter');
    await until(() => page.url().includes(`show=history&host=${HOST}&resource=cpu`));
  });

  for (const part of ['row', 'button']) {
    it(`release the focus of a ${part} that is scrolled away or left`, async () => {
      ids = await observer.reset(alertsOf(HOSTS.slice(0, 60)));
      await open();
      const third = row(ids[2]);
      const takeFocus = () =>
        part === 'row' ? third.locator('time').click() : button(ids[2], /^Acknowledge/).focus();
      const hasNoFocus = () => page.evaluate(() => document.activeElement === document.body);
      await takeFocus();
      await until(async () => !(await hasNoFocus()));
      await page.mouse.move(600, 400);
      await until(async () => {
        // Scroll far, as rows near the viewport are rendered again when scrolling ends.
        await page.mouse.wheel(0, 1_000);
        return (await third.count()) === 0;
      });
      // A change elsewhere in the list does not scroll back.
      await observer.clear([ids[59]]);
      await listed('59 alerts');
      await someFrames();
      assert.equal(await third.count(), 0);
      assert.ok(await hasNoFocus());
      await until(async () => (await page.locator('[role=grid] [tabindex="0"]').count()) > 0);

      await page.evaluate(() => window.scrollTo(0, 0));
      await third.waitFor();
      await takeFocus();
      await page.mouse.click(3, 400);
      assert.ok(await hasNoFocus());
      await observer.clear([ids[1]]);
      await listed('58 alerts');
      await someFrames();
      assert.ok(await hasNoFocus());
    });
  }

  /**
   * The colour of the map's pixel at an offset of `across` and `down` from the focused cell's
   * right corner. `corner` is `top` or `bottom`.
   */
  const colourAt = (corner, across, down) =>
    page.evaluate(
      ([corner, across, down]) => {
        const canvas = document.querySelector('[role=listbox] canvas');
        const scale = canvas.width / canvas.clientWidth;
        const { left, top } = canvas.getBoundingClientRect();
        const ring = document.querySelector('[role=option]').getBoundingClientRect();
        const copy = new OffscreenCanvas(canvas.width, canvas.height).getContext('2d');
        copy.drawImage(canvas, 0, 0);
        const x = Math.round((ring.right + across - left) * scale);
        const y = Math.round((ring[corner] + down - top) * scale);
        return [...copy.getImageData(x, y, 1, 1).data].slice(0, 3);
      },
      [corner, across, down],
    );
  const isInk = async (...position) => Math.max(...(await colourAt(...position))) < 70;

  it('turn the tile of a critical host red', async () => {
    await page.goto(`${server.url}#/map?q=state:critical&selected=${HOST}`);
    await page.locator(`[id="map-${HOST}"]`).waitFor({ state: 'attached' });
    await page.locator('[role=listbox] canvas').waitFor();
    await until(async () => {
      // This pixel is just below the top edge, and clear of the round corner.
      const [red, green, blue] = await colourAt('top', -40, 4);
      return red > 150 && green < 110 && blue < 110;
    });
  });

  for (const [shape, filter, sign, marked] of [
    ['cells', '', ['bottom', -3, -3], 0],
    // This pixel is in the background of the alert icon, which is dark on the amber tile of a
    // warning.
    ['tiles', '&q=web-', ['top', -28, 42], 10],
  ]) {
    it(`mark their hosts on a map of ${shape}, and no others`, async () => {
      for (const [host, isMarked] of [
        [hostName(20), false],
        [hostName(marked), true],
      ]) {
        await page.goto(`${server.url}#/map?selected=${host}${filter}`);
        await page.locator(`[id="map-${host}"]`).waitFor({ state: 'attached' });
        // The canvas has no size until the first frame.
        await page.locator('[role=listbox] canvas').waitFor();
        await until(async () => (await isInk(...sign)) === isMarked);
      }
      await observer.clear([ids[marked]]);
      await until(async () => !(await isInk(...sign)));
    });
  }
});
