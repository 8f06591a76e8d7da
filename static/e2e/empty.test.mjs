/**
 * Tests the dashboard of a hub without hosts: the command that it shows must start the first
 * tracker.
 */

import assert from 'node:assert/strict';
import { before, describe } from 'node:test';
import { brokerUrl, journey, Program, startAnalyzer, startWeb, useStage } from './harness.mjs';

/** The broker's default virtual host, which the displayed command uses. */
const BROKER = brokerUrl('%2f');

describe('the dashboard without a host', () => {
  const stage = useStage();
  let web;

  before(async () => {
    web = stage.keep(await startWeb(BROKER));
    stage.keep(startAnalyzer(BROKER));
  });

  const command = () => stage.page.locator('main code').textContent();
  const isShown = () => stage.page.getByRole('heading', { name: 'No hosts yet' }).waitFor();

  journey('shows a command that starts the first host', async () => {
    const { page } = stage;
    await page.goto(web.url);
    await isShown();
    const shown = await command();
    assert.equal(shown, 'resources-tracker --broker-url URL');
    const fillIn = await page.getByText('Replace USER, PASSWORD and BROKER').textContent();
    await stage.isAccessible('no-host');

    const { username, password, host } = new URL(BROKER);
    const url = /URL is (\S+) for RabbitMQ/
      .exec(fillIn)[1]
      .replace('USER:PASSWORD@BROKER', `${username}:${password}@${host}`);
    const [program, ...args] = shown.replace('URL', url).split(' ');
    stage.use(new Program(program, [...args, '--host', 'first-host']));
    await page.getByRole('heading', { name: 'first-host' }).waitFor();
    // This server was started without `--add-host-command`.
    await page.getByRole('button', { name: 'Add host' }).click();
    await page.getByRole('dialog').getByText('has the package').waitFor();
  });
});
