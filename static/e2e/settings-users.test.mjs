/**
 * Tests managing users, access links and API tokens in the dashboard, changing one's own password,
 * and creating the first admin.
 */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe } from 'node:test';
import { job } from './actions.mjs';
import { codeOf } from './authenticator.mjs';
import { it, journey, overflow, startAll, until, useStage } from './harness.mjs';
import { PASSWORD, useHub } from './settings.mjs';

const PEOPLE = '#/settings?tab=people';

describe('users in the dashboard', () => {
  const stage = useStage();
  const hub = useHub(stage, () => ({ hosts: 2 }));

  const button = (name, within = stage.page) => within.getByRole('button', { name, exact: true });
  const dialog = () => stage.page.getByRole('dialog');
  const row = (name) => stage.page.locator(`[data-account="${name}"]`);
  const saved = () => stage.page.locator('[data-saved]');
  const account = async (name) =>
    (await hub.api('admin', 'GET', 'people')).body.accounts.find((one) => one.name === name);
  const addUser = (name, role = 'viewer') =>
    hub.api('admin', 'POST', 'people/users', { name, role, password: PASSWORD });
  const signIn = (name, password) =>
    fetch(`${hub.url}api/v1/session`, { method: 'POST', body: JSON.stringify({ name, password }) });

  /** Goes from the table of hosts to a section of the settings. */
  async function openSection(hands, section) {
    await stage.page.locator('[data-host]').first().waitFor();
    await hands.use(stage.page.getByRole('link', { name: 'Settings' }));
    await hands.use(stage.page.getByRole('link', { name: section, exact: true }));
  }

  async function openPeople(hands) {
    await hub.open('admin');
    await openSection(hands, 'Users');
  }

  const role = (name) => dialog().getByRole('radio', { name });

  async function useMenu(hands, name, entry) {
    await hands.use(button(`Actions for ${name}`));
    await hands.use(button(entry, row(name)));
  }

  job(stage, 'adds a user', 5, async (hands) => {
    const name = `new/${hands.way}`;
    await openPeople(hands);
    await hands.use(button('Add user'));
    await hands.type(dialog().getByLabel('Name', { exact: true }), name);
    await hands.type(dialog().getByLabel('Password', { exact: true }), PASSWORD);
    await hands.use(role('Operator'));
    await hands.use(button('Add user', dialog()));
    await row(name).waitFor();
    assert.equal((await (await signIn(name, PASSWORD)).json()).role, 'operator');
  });

  job(stage, 'changes a role', 4, async (hands) => {
    const name = `new/${hands.way}`;
    await openPeople(hands);
    await hands.choose(row(name).getByRole('combobox'), 'Viewer');
    await hands.use(button('Save role'));
    await saved().waitFor();
    assert.equal((await account(name)).role, 'viewer');
  });

  job(stage, 'signs a user out', 4, async (hands) => {
    const name = `new/${hands.way}`;
    await openPeople(hands);
    await useMenu(hands, name, 'Sign out everywhere');
    await saved().waitFor();
    assert.equal((await account(name)).browsers, 0);
  });

  job(stage, 'sets a password', 5, async (hands) => {
    const name = `new/${hands.way}`;
    await openPeople(hands);
    await useMenu(hands, name, 'Set password');
    await hands.type(dialog().getByLabel('New password'), 'another horse');
    await hands.use(button('Save'));
    await saved().waitFor();
    assert.equal((await signIn(name, 'another horse')).status, 200);
  });

  job(stage, 'changes the own password', 4, async (hands) => {
    const { page } = stage;
    const name = `new/${hands.way}`;
    const data = { name, password: 'another horse' };
    await page.request.post(`${hub.url}api/v1/session`, { data });
    await page.goto(hub.url);
    await openSection(hands, 'Account');
    const form = page.getByRole('form', { name: 'Password' });
    await hands.type(form.getByLabel('Current password'), 'another horse');
    await hands.type(form.getByLabel('New password', { exact: true }), 'a third horse');
    await hands.type(form.getByLabel('Confirm new password'), 'a third horse');
    await hands.use(button('Change password'));
    await page.getByText('Your password has been changed.').waitFor();
    assert.equal((await account(name)).browsers, 1);
    assert.equal((await signIn(name, 'a third horse')).status, 200);
    if (hands.way === 'mouse') await stage.isAccessible('account');
  });

  job(stage, 'resets two-factor authentication', 5, async (hands) => {
    const [name, password] = [`new/${hands.way}`, 'a third horse'];
    const post = (path, data) => stage.page.request.post(`${hub.url}api/v1/${path}`, { data });
    await post('session', { name, password });
    const { key } = await (await post('second-factor/key', {})).json();
    await post('second-factor', { password, key, code: codeOf(key) });
    await openPeople(hands);
    await useMenu(hands, name, 'Reset 2FA');
    await hands.use(button('Reset 2FA', dialog()));
    await saved().waitFor();
    assert.equal((await (await signIn(name, password)).json()).name, name);
  });

  job(stage, 'removes a user', 5, async (hands) => {
    const name = `new/${hands.way}`;
    await openPeople(hands);
    await useMenu(hands, name, 'Remove');
    await hands.use(button('Remove', dialog()));
    await row(name).waitFor({ state: 'detached' });
    assert.equal((await signIn(name, 'a third horse')).status, 401);
  });

  job(stage, 'creates a token', 5, async (hands) => {
    await openPeople(hands);
    await hands.use(button('Create token'));
    await hands.type(dialog().getByLabel('Name', { exact: true }), `script-${hands.way}`);
    await hands.use(role('Operator'));
    await hands.use(button('Create token', dialog()));
    const authorization = `Bearer ${await dialog().locator('code').textContent()}`;
    const login = await fetch(`${hub.url}api/v1/session`, { headers: { authorization } });
    assert.equal((await login.json()).role, 'operator');
    await button('Copy').and(stage.page.locator(':focus')).waitFor();
  });

  job(stage, 'creates a link', 4, async (hands) => {
    await openPeople(hands);
    await hands.use(button('Create link'));
    await hands.type(dialog().getByLabel('Name', { exact: true }), `tv-${hands.way}`);
    await hands.use(button('Create link', dialog()));
    const address = await dialog().locator('code').last().textContent();
    if (hands.way === 'mouse') await stage.isAccessible('people-link');
    await stage.page.context().clearCookies();
    await stage.page.goto('about:blank');
    await stage.page.goto(address);
    await stage.page.locator('.wall [data-host]').first().waitFor();
  });

  job(stage, 'revokes a link', 4, async (hands) => {
    await openPeople(hands);
    await hands.use(button('Revoke', row(`tv-${hands.way}`)));
    await hands.use(button('Revoke', dialog()));
    await saved().waitFor();
    assert.equal(await account(`tv-${hands.way}`), undefined);
  });

  it('shows errors at their fields, and fits a phone', async () => {
    const page = await stage.useNewPage({ width: 390 });
    stage.expect(/status of 40[09]/);
    await hub.open('admin', `${PEOPLE}&show=new`);
    await dialog().getByLabel('Name', { exact: true }).fill('ADA');
    await dialog().getByLabel('Password', { exact: true }).fill('short');
    await button('Add user', dialog()).click();
    await page.locator('[type=password][aria-invalid=true]:focus').waitFor();
    await dialog().getByLabel('Password', { exact: true }).fill(PASSWORD);
    await page.keyboard.press('Enter');
    await dialog().getByText('is taken by the user ada').waitFor();
    await stage.isAccessible('people-new-phone');
    await dialog().getByLabel('Name', { exact: true }).fill('zoe');
    await page.keyboard.press('Enter');
    await row('zoe').waitFor();
    assert.equal((await account('zoe')).role, 'viewer', 'the default is the lowest role');
    await row('ada').getByRole('combobox').selectOption('viewer');
    await button('Save role').click();
    await row('ada').getByText('last admin').waitFor();
    assert.equal(await row('ada').getByRole('combobox').inputValue(), 'admin');
    assert.ok((await overflow(page)) <= 0);
    await stage.picture('people-phone');
  });

  it('reports what another admin did meanwhile, and undoes a removal', async () => {
    stage.expect(/status of 409/);
    await addUser('eve');
    await hub.open('admin', PEOPLE);
    await button('Actions for eve').click();
    await button('Remove', row('eve')).click();
    await hub.user('role', 'eve', 'operator');
    await button('Remove', dialog()).click();
    await dialog().getByText('Changed the role of eve from viewer to operator').waitFor();
    await button('Remove', dialog()).click();
    await row('eve').waitFor({ state: 'detached' });
    await button('Add user').and(stage.page.locator(':focus')).waitFor();
    await button('Undo').click();
    await row('eve').waitFor();
    assert.equal((await signIn('eve', PASSWORD)).status, 200);
    await stage.isAccessible('people');
  });

  it('keeps a wall display going without its cookie, until its link ends', async () => {
    const link = await hub.user('link', 'hall', '--until', '900d', '--wall', '--web', hub.url);
    const wall = () => stage.page.locator('[data-live="true"] [data-host]').first().waitFor();
    await stage.page.goto(link);
    await wall();
    const { origins } = await stage.page.context().storageState();
    const page = await stage.useNewPage({ storageState: { cookies: [], origins } });
    await page.goto(`${hub.url}#/wall`);
    await wall();

    stage.expect(/status of 401/);
    await page.context().clearCookies();
    await page.evaluate(() => (location.hash = '#/settings'));
    await until(async () => (await page.context().cookies()).length === 1);

    await hub.user('remove', 'hall');
    await page.getByRole('form', { name: 'Sign in' }).waitFor();
    assert.doesNotMatch(await page.evaluate(() => Object.keys(localStorage).join()), /link/);
  });

  for (const login of ['auto', 'required']) {
    journey(`adds the first admin with the printed code, with --login ${login}`, async (test) => {
      const page = await stage.useNewPage({ width: login === 'auto' ? 1280 : 390 });
      const dir = mkdtempSync(join(tmpdir(), 'resources-first-'));
      test.after(() => rmSync(dir, { recursive: true, force: true }));
      const args = ['--users', join(dir, 'users.sqlite'), '--login', login];
      const server = stage.use(await startAll({ args }));
      const code = () => /use the code ([0-9a-f-]+)/.exec(server.log)?.[1];
      await until(code);
      stage.expect(/status of 40[13]/);
      await page.goto(server.url + PEOPLE);
      const form = page.getByRole('form', { name: 'Create the first admin' });
      await form.getByLabel('Code').fill('0000');
      await form.getByLabel('Name').fill('anna');
      await form.getByLabel('Password', { exact: true }).fill(PASSWORD);
      await form.getByLabel('Confirm password').fill(PASSWORD);
      await page.keyboard.press('Enter');
      await form.getByText('This is not the code').waitFor();
      if (login === 'auto') await stage.isAccessible('first-admin');
      await form.getByLabel('Code').fill(code());
      await page.keyboard.press('Enter');
      await row('anna').getByText('you').waitFor();
    });
  }

  journey('asks for the first admin at the first change, and then saves it', async (test) => {
    const page = await stage.useNewPage({ width: 1280 });
    const dir = mkdtempSync(join(tmpdir(), 'resources-first-'));
    test.after(() => rmSync(dir, { recursive: true, force: true }));
    // As in Compose, where a local visitor may only look.
    const args = ['--history', join(dir, 'history.sqlite'), '--published-on', '127.0.0.1'];
    const server = stage.use(await startAll({ args: [...args, '--host', 'hub'] }));
    const code = () => /use the code ([0-9a-f-]+)/.exec(server.log)?.[1];
    await until(code);
    stage.expect(/status of 40[13]/);
    await page.goto(`${server.url}#/alerts?show=silences`);
    await page.getByRole('button', { name: 'Add silence' }).click();
    await dialog().getByLabel('Find a host, label, check or group').fill('hub');
    await dialog()
      .getByLabel(/^Reason/)
      .fill('new disks');
    await dialog().locator('[type=submit]').click();
    const form = page.getByRole('dialog', { name: 'Create the first admin' });
    await form.getByLabel('Setup code').fill(code());
    await form.getByLabel('Name').fill('anna');
    await form.getByLabel('Password', { exact: true }).fill(PASSWORD);
    await form.getByLabel('Confirm password').fill(PASSWORD);
    await stage.isAccessible('first-admin-dialog');
    await page.keyboard.press('Enter');
    await page.getByText('new disks').waitFor();
    await button('Signed in as anna').waitFor();
  });

  journey('leads from a first step to its goal, by way of the first admin', async (test) => {
    const page = await stage.useNewPage({ width: 390, firstSteps: true });
    const dir = mkdtempSync(join(tmpdir(), 'resources-first-'));
    test.after(() => rmSync(dir, { recursive: true, force: true }));
    // With an allowed name the server is meant for others too, so a local visitor is no admin.
    const args = ['--history', join(dir, 'history.sqlite'), '--allowed-host', 'hub.example.com'];
    const server = stage.use(await startAll({ args }));
    const code = () => /use the code ([0-9a-f-]+)/.exec(server.log)?.[1];
    await until(code);
    stage.expect(/status of 40[13]/);
    await page.goto(server.url);
    await page.getByRole('link', { name: 'Get notified' }).click();
    await page.getByLabel('Setup code').fill(code());
    await page.getByLabel('Name').fill('anna');
    await page.getByLabel('Password', { exact: true }).fill(PASSWORD);
    await page.getByLabel('Confirm password').fill(PASSWORD);
    await page.keyboard.press('Enter');
    await dialog()
      .getByRole('heading', { name: /channel/ })
      .waitFor();
  });
});
