/**
 * Tests the first screen of a hub with one host, and how an admin adds another host with a command
 * that runs on the hub.
 */

import assert from 'node:assert/strict';
import { before, describe } from 'node:test';
import {
  brokerUrl,
  it,
  journey,
  overflow,
  startAnalyzer,
  startSimulation,
  startWeb,
  until,
  useStage,
} from './harness.mjs';

const BROKER = brokerUrl('add-host');
const COMMAND = 'sudo resources host add';

describe('adding a host', () => {
  const stage = useStage();
  let web;

  before(async () => {
    web = stage.keep(await startWeb(BROKER, { args: ['--add-host-command', COMMAND] }));
    stage.keep(startAnalyzer(BROKER));
    stage.keep(startSimulation(BROKER, { hosts: 1 }));
  });

  const addButton = () => stage.page.getByRole('button', { name: 'Add host' });
  const host = () => stage.page.getByRole('heading', { name: 'sim-0001' });
  const link = (name) => stage.page.getByRole('link', { name, exact: true });
  const rows = () => stage.page.getByRole('grid', { name: 'Hosts' }).locator('[data-host]');
  const dialog = () => stage.page.getByRole('dialog', { name: 'Add host' });
  const name = () => dialog().getByLabel('Host name');
  const copy = () => dialog().getByRole('button', { name: 'Copy' });
  const command = () => dialog().locator('code').textContent();

  it('is offered first where there is one host, also on a phone', async () => {
    const page = await stage.useNewPage({ width: 360, height: 740 });
    await page.goto(web.url);
    await host().waitFor();
    await stage.isAccessible('add-host-offer');
    assert.ok((await overflow(page)) <= 0);
    await addButton().click();
    await name().fill('not a name');
    await dialog().getByRole('alert').filter({ hasText: 'Use letters' }).waitFor();
    await stage.isAccessible('add-host');
    assert.ok((await overflow(page)) <= 0);
  });

  journey('takes one command, which has the name and is copied with one click', async () => {
    // All pages share the clipboard, so no other test file may use it.
    const page = await stage.useNewPage({ permissions: ['clipboard-read', 'clipboard-write'] });
    await page.goto(web.url);
    await addButton().click();
    assert.equal(await command(), COMMAND);
    // The field has the focus.
    await page.keyboard.type('web-1.example.com');
    await copy().click();
    await dialog().getByRole('button', { name: 'Copied' }).waitFor();
    const copied = await page.evaluate(() => navigator.clipboard.readText());
    assert.equal(copied, `${COMMAND} web-1.example.com`);
    await name().fill('web-2');
    await copy().waitFor();
    assert.equal(await command(), `${COMMAND} web-2`);
  });

  it('leaves table, map and alerts of the one host within reach', async () => {
    const { page } = stage;
    await page.goto(web.url);
    await page.locator('[data-chart="cpu"] canvas').waitFor();
    await page.getByRole('button', { name: 'More views' }).click();
    await link('Host map').click();
    await page.locator('[role="listbox"] canvas').waitFor();
    await link('Table').click();
    await rows().waitFor();
    await page.reload();
    await rows().waitFor();
    await link('Resources').click();
    await host().waitFor();
  });

  it('stays on the first host’s page when a second host arrives', async () => {
    const { page } = stage;
    const unattended = await page.context().newPage();
    await unattended.goto(web.url);
    await unattended.getByRole('heading', { name: 'sim-0001' }).waitFor();
    await page.goto(web.url);
    await addButton().click();
    stage.use(startSimulation(BROKER, { hosts: 1, prefix: 'new-' }));
    await unattended.locator('[data-host="new-0001"]').waitFor();
    await page.locator('a', { hasText: 'Show all 2 hosts' }).waitFor();
    await page.keyboard.press('Escape');
    await dialog().waitFor({ state: 'detached' });
    await until(() => addButton().evaluate((one) => one === document.activeElement));
    assert.equal(await host().count(), 1);
    await link('Show all 2 hosts').click();
    await until(async () => (await rows().count()) === 2);
    await stage.picture('add-host-quiet');
    await addButton().click();
    await dialog().waitFor();
  });
});
