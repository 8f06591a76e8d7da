/** The login: each role signs in, and is offered and allowed only what it may do. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { overflow, Program, startAll, UNREACHABLE, until, useStage } from './harness.mjs';
import { NAME } from './proxies.mjs';

const PASSWORD = 'correct horse';
const ROLES = { vera: 'viewer', oscar: 'operator', ada: 'admin' };

describe('a page with users', () => {
  const stage = useStage();
  const folder = mkdtempSync(join(tmpdir(), 'resources-users-'));
  const file = join(folder, 'users.sqlite');
  const passwordFile = join(folder, 'password');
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

  after(() => rmSync(folder, { recursive: true }));

  const form = (page = stage.page) => page.getByRole('form', { name: 'Sign in' });
  const account = (name, page = stage.page) =>
    page.getByRole('button', { name: `Signed in as ${name}` });
  const hosts = (page = stage.page) => page.locator('[data-host]').first();

  async function signIn(name, page = stage.page, password = PASSWORD) {
    await form(page).getByLabel('Name').fill(name);
    await form(page).getByLabel('Password').fill(password);
    await page.keyboard.press('Enter');
  }

  /** The status with which the server answers a request of the page. */
  const statusOf = (method, path) => {
    const send = async (options) => (await fetch(options.path, options)).status;
    return stage.page.evaluate(send, { method, path });
  };

  it('shows nothing but a form to others', async () => {
    const { page } = stage;
    stage.expect(/status of 401/);
    await page.goto(`${server.url}#/alerts`);
    await form().waitFor();
    await stage.isAccessible('sign-in');
    assert.equal(await page.getByRole('navigation').count(), 0);
    assert.equal(await page.title(), 'Resources');
    assert.equal(await statusOf('GET', 'api/v1/hosts'), 401);
    for (const [label, hint] of [
      ['Name', 'username'],
      ['Password', 'current-password'],
    ]) {
      assert.equal(await form().getByLabel(label).getAttribute('autocomplete'), hint);
    }
    await signIn('ada', page, 'wrong horse');
    await page.getByRole('alert').filter({ hasText: 'Name or password is wrong.' }).waitFor();
    await stage.isAccessible('sign-in-refused');
  });

  it('asks for no password where others could read it', async () => {
    const { page } = stage;
    // Chromium remarks on plain HTTP.
    stage.expect(/Cross-Origin-Opener-Policy header has been ignored/);
    await page.goto(server.url.replace('127.0.0.1', NAME));
    await page.getByRole('heading', { name: 'Signing in needs HTTPS' }).waitFor();
    await page.getByText(/request from 127.0.0.1 used plain HTTP.*--tls-certificate/).waitFor();
    await stage.isAccessible('sign-in-needs-https');
    assert.equal(await form().count(), 0);
  });

  for (const [name, role] of Object.entries(ROLES)) {
    it(`offers a ${role} what the role may do`, async () => {
      const { page } = stage;
      await page.goto(`${server.url}#/alerts?show=silences`);
      await signIn(name);
      await account(name).click();
      await page.getByText(new RegExp(`^${role}:`, 'i')).waitFor();
      await page.getByRole('button', { name: 'Sign out everywhere' }).waitFor();
      await stage.isAccessible(`account-${role}`);
      await page.keyboard.press('Escape');
      const silence = page.getByRole('button', { name: 'Add silence' });
      if (role === 'viewer') {
        await page.getByRole('heading', { name: 'Nothing is silenced' }).waitFor();
        assert.equal(await silence.count(), 0);
        stage.expect(/status of 403/);
        assert.equal(await statusOf('POST', 'api/v1/silences'), 403);
        return;
      }
      await silence.click();
      const dialog = page.getByRole('dialog');
      assert.equal(await dialog.getByLabel('Your name').count(), 0);
      await dialog.getByLabel('Host or label').fill(role === 'admin' ? 'sim-0001' : 'sim-0002');
      await dialog.locator('button[type=submit]').click();
      await page
        .locator('[data-silence]')
        .filter({ hasText: `by ${name}` })
        .waitFor();
    });
  }

  it('offers only admins to add a host', async () => {
    for (const [name, role] of Object.entries(ROLES)) {
      const page = await stage.useNewPage();
      await page.goto(server.url);
      await signIn(name, page);
      await hosts(page).waitFor();
      const offers = page.getByRole('button', { name: 'Add host' });
      assert.equal(await offers.count(), role === 'admin' ? 1 : 0, role);
    }
  });

  it('fits a telephone, however long the name is', async () => {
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

  it('leads the focus into the form, and from there to the hosts', async () => {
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
    // A login in one tab is one in all of them.
    await signIn('oscar');
    await account('oscar', other).waitFor();
  });

  it('says why signing out failed', async () => {
    const { page } = stage;
    stage.expect(UNREACHABLE);
    await page.goto(server.url);
    await signIn('vera');
    await account('vera').click();
    await page.route('**/api/v1/session', (route) => route.abort());
    await page.getByRole('button', { name: 'Sign out', exact: true }).click();
    await page.getByRole('alert').filter({ hasText: 'The server cannot be reached.' }).waitFor();
    await stage.isAccessible('account-not-signed-out');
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
    // Others may use the same link.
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

describe('a page for others without users', () => {
  const stage = useStage();

  it('warns that it is open, or is closed when its file of users is missing', async (test) => {
    const { page } = stage;
    const folder = mkdtempSync(join(tmpdir(), 'resources-users-'));
    test.after(() => rmSync(folder, { recursive: true }));
    const args = ['--allowed-host', NAME];
    await page.goto(stage.use(await startAll({ args })).url);
    await page.getByText('This dashboard requires no sign-in.').waitFor();
    await stage.isAccessible('open-to-others');
    await page.goto(new URL('#/wall', page.url()).href);
    await page.locator('.wall').getByText('This dashboard requires no sign-in.').waitFor();
    const mistyped = [...args, '--users', join(folder, 'user.sqlite')];
    await page.goto(stage.use(await startAll({ args: mistyped })).url);
    await page.getByRole('heading', { name: 'Nobody can sign in' }).waitFor();
  });
});
