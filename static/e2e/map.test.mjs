/** Tests the map of hosts: its cells, groups and keys, and how it is printed. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { fleetAddress, HOSTS, it, journey, overflow, until, useStage } from './harness.mjs';
import { contrastOnWhite, readPaper } from './paper.mjs';

/** Any host but the first. */
const HOST = 'sim-0042';

describe('the map', () => {
  const stage = useStage({ sharesPage: true });

  const cells = () => stage.page.getByRole('listbox', { name: 'Map of hosts' });
  const focused = () => cells().locator('[role="option"]');
  const tooltip = () => stage.page.locator('.tip');
  const groups = () => stage.page.locator('.frame h3');
  const hash = () => stage.page.evaluate(() => decodeURIComponent(location.hash));
  const nameOfFocused = async () => (await focused().getAttribute('id')).replace(/^map-/, '');
  const hasCells = (count) =>
    until(async () => (await focused().getAttribute('aria-setsize')) === String(count));

  async function open(query = '') {
    await stage.page.goto(`${fleetAddress()}#/map${query}`);
    await focused().waitFor({ state: 'attached' });
    // The map has no size and ignores keys until its first frame.
    await cells().locator('canvas').waitFor();
  }

  /** The centre of the focused cell, in pixels of the window. */
  async function position() {
    const { x, y, width, height } = await focused().evaluate((one) =>
      one.getBoundingClientRect().toJSON(),
    );
    return [x + width / 2, y + height / 2];
  }

  const image = () => document.querySelector('[role="listbox"] canvas').toDataURL();

  journey('has a cell for each host, and they change', async () => {
    await open();
    await hasCells(HOSTS);
    await stage.changes(image);
    await stage.changes(image);
    await stage.picture('map');
  });

  it('fills the space with 60 hosts, and writes their names', async () => {
    const page = await stage.useNewPage();
    await page.addInitScript(() => {
      globalThis.written = new Set();
      const { fillText } = CanvasRenderingContext2D.prototype;
      CanvasRenderingContext2D.prototype.fillText = function (text, ...position) {
        globalThis.written.add(text);
        fillText.call(this, text, ...position);
      };
    });
    await open('?q=sim-00{1,2,3,4,5,6}?');
    await hasCells(60);
    await page.waitForFunction(
      () => [...globalThis.written].filter((text) => /^sim-\d{4}$/.test(text)).length === 60,
    );
    const { y, height } = await cells().boundingBox();
    const below = page.viewportSize().height - y - height;
    assert.ok(below >= 0 && below < 130, `${below} px are empty`);
  });

  it('leads by keys from host to host and opens one', async () => {
    const { page } = stage;
    await open('?group=label:role');
    await cells().focus();
    await page.keyboard.press('Home');
    const first = await nameOfFocused();
    await page.keyboard.press('ArrowRight');
    await until(async () => (await nameOfFocused()) !== first);
    const second = await nameOfFocused();
    await tooltip().getByText(second).waitFor();
    await until(async () => (await hash()).includes(`selected=${second}`));
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('ArrowUp');
    assert.equal(await nameOfFocused(), second);
    const role = () => tooltip().getByText('role=').textContent();
    const before = await role();
    await page.keyboard.press('PageDown');
    await until(async () => (await role()) !== before);
    const next = await nameOfFocused();
    await page.waitForURL(`**selected=${next}`);

    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: next }).waitFor();
    await page.goBack();
    await until(async () => (await nameOfFocused()) === next);
  });

  journey('names the host under the pointer, and a click opens it', async () => {
    const { page } = stage;
    await open();
    const { x, y } = await cells().boundingBox();
    await page.mouse.move(x + 12, y + 12);
    await tooltip().waitFor();
    const host = await tooltip().locator('.name').textContent();
    await stage.picture('map-tooltip');
    await page.mouse.click(x + 12, y + 12);
    await page.getByRole('heading', { name: host }).waitFor();
    assert.ok((await hash()).includes(`/hosts/${host}`));
  });

  it('has a real link under the pointer', async () => {
    const { page } = stage;
    await open(`?selected=${HOST}`);
    const point = await position();
    await page.mouse.move(...point);
    assert.equal(await tooltip().locator('.name').textContent(), HOST);
    const [tab] = await Promise.all([
      page.context().waitForEvent('page'),
      page.mouse.click(...point, { button: 'middle' }),
    ]);
    // Closing a tab that is still loading can hang.
    await tab.getByRole('heading', { name: HOST }).waitFor();
    assert.match(tab.url(), new RegExp(`#/hosts/${HOST}$`));
    await tab.close();
  });

  it('remembers what was clicked when people come back', async () => {
    const { page } = stage;
    await open(`?selected=${HOST}`);
    const point = await position();
    await open();
    await page.mouse.move(...point);
    await page.mouse.click(...point);
    await page.waitForURL(`**/#/hosts/${HOST}`);
    await page.goBack();
    await page.waitForURL(`**/#/map?selected=${HOST}`);
  });

  it('groups hosts and keeps the grouping in the address', async () => {
    const { page } = stage;
    const byStatus = () => groups().filter({ hasText: /^OK$/ });
    const byRole = () => page.getByRole('heading', { name: 'database', exact: true });
    await open();
    const choice = page.getByLabel('Group by');
    await choice.selectOption('level');
    await byStatus().first().waitFor();
    assert.match(await hash(), /group=level/);
    await choice.selectOption('name');
    await groups().filter({ hasText: '*' }).first().waitFor();
    await stage.picture('map-groups');
    await choice.selectOption('label:role');
    await byRole().waitFor();
    await page.waitForURL('**/#/map?group=label:role');
    await page.reload();
    await byRole().waitFor();
    await page.goBack();
    await groups().filter({ hasText: '*' }).first().waitFor();
    await page.goBack();
    await byStatus().first().waitFor();
  });

  it('is printed light on white, whole, from the dark theme', async () => {
    const page = await stage.useNewPage({ theme: 'dark' });
    await open('?group=label:role');
    await page.waitForFunction(() => document.querySelector('[role=listbox] canvas').width > 0);
    const width = () => page.locator('[role=listbox] canvas').evaluate((canvas) => canvas.width);
    const onScreen = await width();
    await page.evaluate(() => {
      // This listener runs after the dashboard's own, which redraws the map for printing.
      window.addEventListener('beforeprint', () => {
        const canvas = document.querySelector('[role=listbox] canvas');
        const copy = new OffscreenCanvas(canvas.width, canvas.height).getContext('2d');
        copy.drawImage(canvas, 0, 0);
        const { data } = copy.getImageData(0, 0, canvas.width, canvas.height);
        let [white, coloured] = [0, 0];
        for (let i = 0; i < data.length; i += 4) {
          const [least, most] = [Math.min, Math.max].map((of) => of(...data.subarray(i, i + 3)));
          if (least === 255) white += 1;
          else if (most - least > 20) coloured += 1;
        }
        const pixels = data.length / 4;
        globalThis.printed = {
          width: canvas.width,
          white: white / pixels,
          coloured: coloured / pixels,
        };
      });
    });
    const sheets = readPaper(await page.pdf({ format: 'A4' }));
    const printed = await page.evaluate(() => globalThis.printed);
    assert.equal(printed.width, 2 * 680);
    assert.ok(printed.white > 0.1, `${printed.white} of it is white`);
    // On a healthy fleet, only the check marks have a colour.
    assert.ok(printed.coloured > 0.001, `${printed.coloured} of it has a colour`);
    const texts = sheets.flatMap((sheet) => sheet.texts);
    const isName = ({ words }) => /sim-\d{4}|this-/.test(words);
    assert.equal(texts.filter(isName).length, HOSTS);
    // Skip host names, which are printed on the colour of their tile and not on white.
    for (const { words, colour } of texts.filter((text) => !isName(text))) {
      assert.ok(contrastOnWhite(colour) >= 4.5, `${words} is too pale: ${colour}`);
    }
    await until(async () => (await width()) === onScreen);
  });

  it('is crisp and whole on a phone with three device pixels per pixel', async () => {
    const touch = { deviceScaleFactor: 3, hasTouch: true, isMobile: true };
    const page = await stage.useNewPage({ width: 360, height: 740, ...touch });
    await open('?group=name');
    const sizes = await page.evaluate(() => {
      const canvas = document.querySelector('[role=listbox] canvas');
      return { device: canvas.width, page: canvas.clientWidth };
    });
    assert.ok(Math.abs(sizes.device - 3 * sizes.page) <= 3, JSON.stringify(sizes));
    assert.ok((await overflow(page)) <= 0);

    await page.touchscreen.tap(...(await position()));
    await page.getByRole('link', { name: 'Open this host' }).tap();
    await page.waitForURL('**/#/hosts/**');
  });
});
