/** Tests signing in and out, with a password or an access link, and in several tabs. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe } from 'node:test';
import { it, journey, overflow, Program, startAll, until, useStage } from './harness.mjs';
import { NAME } from './proxies.mjs';

const PASSWORD = 'correct horse';
const ROLES = { vera: 'viewer', oscar: 'operator', ada: 'admin' };

describe('a dashboard with users', () => {
  const stage = useStage();
  const dir = mkdtempSync(join(tmpdir(), 'resources-users-'));
  const file = join(dir, 'users.sqlite');
  const passwordFile = join(dir, 'password');
  let server;

  /** Runs `resources user` beside the server; returns the line that it prints. */
  async function user(...args) {
    const program = new Program('resources', ['user', '--users', file, ...args]);
    const [line] = await program.prints(/.+/);
    await program.stop();
    return line;
  }

  before(async () => {
    writeFileSync(passwordFile, PASSWORD);
    const args = ['--users', file, '--add-host-command', 'add', '--allowed-host', NAME];
    server = stage.keep(await startAll({ hosts: 2, args }));
    for (const [name, role] of Object.entries(ROLES)) {
      await user('add', name, '--role', role, '--password-file', passwordFile);
    }
  });

  after(() => rmSync(dir, { recursive: true }));

  const form = (page = stage.page) => page.getByRole('form', { name: 'Sign in' });
  const account = (name, page = stage.page) =>
    page.getByRole('button', { name: `Signed in as ${name}` });
  const hosts = (page = stage.page) => page.locator('[data-host]').first();

  async function signIn(name, page = stage.page, password = PASSWORD) {
    await form(page).getByLabel('Name').fill(name);
    await form(page).getByLabel('Password').fill(password);
    await page.keyboard.press('Enter');
  }

  journey('shows nothing but a form to others', async () => {
    const { page } = stage;
    stage.expect(/status of 401/);
    await page.goto(`${server.url}#/alerts`);
    await form().waitFor();
    await stage.isAccessible('sign-in');
    assert.equal(await page.getByRole('navigation').count(), 0);
    assert.equal(await page.title(), 'Resources');
    for (const [label, hint] of [
      ['Name', 'username'],
      ['Password', 'current-password'],
    ]) {
      assert.equal(await form().getByLabel(label).getAttribute('autocomplete'), hint);
    }
    await signIn('ada', page, 'wrong horse');
    await page.getByRole('alert').filter({ hasText: 'Name or password is wrong.' }).waitFor();
    await stage.picture('sign-in-refused');
  });

  it('has an accessible message where others could read a password', async () => {
    // Chromium warns about plain HTTP.
    stage.expect(/Cross-Origin-Opener-Policy header has been ignored/);
    await stage.page.goto(server.url.replace('127.0.0.1', NAME));
    await stage.page.getByRole('heading', { name: 'Signing in needs HTTPS' }).waitFor();
    await stage.isAccessible('sign-in-needs-https');
  });

  it('fits a phone, however long the name is', async () => {
    const name = 'maximiliane.musterfrau@example.com';
    await user('add', name, '--role', 'operator', '--password-file', passwordFile);
    const page = await stage.useNewPage({ width: 360, height: 740 });
    await page.goto(server.url);
    await signIn(name);
    await hosts().waitFor();
    await account(name).click();
    await stage.isAccessible('account-on-a-telephone');
    assert.ok((await overflow(page)) <= 0);
    const menu = await page.locator('header .menu:visible').boundingBox();
    assert.ok(menu.x >= 0);
  });

  journey('leads the focus into the form, and from there to the hosts', async () => {
    const { page } = stage;
    const getsFocus = (locator) =>
      until(() => locator.evaluate((one) => one === document.activeElement));
    await page.goto(server.url);
    await getsFocus(form().getByLabel('Name'));
    await signIn('vera');
    await getsFocus(page.getByRole('grid', { name: 'Hosts' }));
    await account('vera').click();
    await page.getByRole('button', { name: 'Sign out', exact: true }).click();
    await getsFocus(form().getByLabel('Name'));
  });

  it('is left by signing out, in every tab', async () => {
    const { page } = stage;
    await page.goto(server.url);
    await signIn('vera');
    await hosts().waitFor();
    const other = await page.context().newPage();
    await other.goto(server.url);
    await hosts(other).waitFor();
    await account('vera').click();
    await page.getByRole('button', { name: 'Sign out', exact: true }).click();
    await form().waitFor();
    await form(other).waitFor();
    // Signing in in one tab signs in all of them.
    await signIn('oscar');
    await account('oscar', other).waitFor();
  });

  it('takes a removed user out at once', async () => {
    await user('add', 'eve', '--role', 'viewer', '--password-file', passwordFile);
    await stage.page.goto(server.url);
    await signIn('eve');
    await hosts().waitFor();
    await user('remove', 'eve');
    await form().waitFor();
  });

  it('opens with a link, which does not stay in the address', async () => {
    const { page } = stage;
    const link = await user('link', 'lobby', '--until', '1h', '--web', server.url);
    await page.goto(link);
    await hosts().waitFor();
    assert.equal(await page.evaluate(() => location.hash), '#/');
    // There is no "Sign out everywhere", as others may use the same link.
    await account('lobby').click();
    await page.getByRole('button', { name: 'Sign out', exact: true }).waitFor();
    assert.equal(await page.getByRole('button', { name: 'Sign out everywhere' }).count(), 0);
    // The browser has kept the link, and tries it once more.
    stage.expect(/status of 401/);
    await user('remove', 'lobby');
    await form().waitFor();
    await page.goto('about:blank');
    await page.goto(link);
    await page.getByRole('alert').filter({ hasText: 'was revoked' }).waitFor();
    await until(async () => (await page.evaluate(() => location.hash)) === '#/');
  });

  it('opens the wall display with a link made for it', async () => {
    const { page } = stage;
    await page.goto(await user('link', 'tv', '--until', '1h', '--wall', '--web', server.url));
    await page.locator('[data-live="true"] [data-host]').first().waitFor();
    assert.equal(await page.evaluate(() => location.hash), '#/wall');
    stage.expect(/status of 401/);
    await user('remove', 'tv');
    await form().waitFor();
  });

  it('opens with a new link while an old one is still valid', async () => {
    for (const name of ['foyer', 'hall']) {
      await stage.page.goto(await user('link', name, '--until', '1h', '--web', server.url));
      await account(name).waitFor();
    }
  });
});
