/** The page before there is a host: the command that it shows adds or starts one. */

import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import { brokerUrl, Program, startAnalyzer, startWeb, until, useStage } from './harness.mjs';

/** The default virtual host, as in the command. */
const BROKER = brokerUrl('%2f');

/** A name that leads to this machine, but does not mean "this machine". */
const NAME = 'dashboard.example.com';

describe('the page without a host', () => {
  const stage = useStage();
  let web;

  before(async () => {
    web = stage.keep(await startWeb(BROKER, { args: ['--allowed-host', NAME] }));
    stage.keep(startAnalyzer(BROKER));
  });

  const command = () => stage.page.locator('main code').textContent();
  const isShown = () => stage.page.getByRole('heading', { name: 'No hosts yet' }).waitFor();

  it('shows how to add a machine where the server has a command for that', async () => {
    const add = 'sudo resources host add';
    const hub = stage.use(await startWeb(BROKER, { args: ['--add-host-command', add] }));
    await stage.page.goto(hub.url);
    await isShown();
    await until(async () => (await command()) === add);
    await stage.isAccessible('no-host-on-a-hub');
  });

  it('suggests the broker at the address of the page', async () => {
    const { page } = stage;
    // Chromium remarks on plain HTTP.
    stage.expect(/Cross-Origin-Opener-Policy header has been ignored/);
    await page.goto(web.url.replace('127.0.0.1', NAME));
    await isShown();
    await page.getByText(`amqp://USER:PASSWORD@${NAME} for RabbitMQ`).waitFor();
    await page
      .getByText(`Replace USER and PASSWORD, and ${NAME} if the broker runs elsewhere.`)
      .waitFor();
  });

  it('shows a command that starts the first host', async () => {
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
    // This server has no command of its own for that.
    await page.getByRole('button', { name: 'Add host' }).click();
    await page.getByRole('dialog').getByText('has the package').waitFor();
  });
});
