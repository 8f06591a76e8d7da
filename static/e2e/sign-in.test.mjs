/** Tests signing in with a real OpenID Connect provider, and with two-factor authentication. */

import assert from 'node:assert/strict';
import { beforeEach, describe } from 'node:test';
import { encode } from 'uqr';
import { job } from './actions.mjs';
import { codeOf } from './authenticator.mjs';
import { it, overflow, useStage } from './harness.mjs';
import { CLIENT, startProvider } from './provider.mjs';
import { freePort } from './proxies.mjs';
import { PASSWORD, useHub, USERS } from './settings.mjs';

const LABEL = 'Sign in with Example Inc.';

describe('signing in', () => {
  const stage = useStage();
  const groups = { ada: ['staff'], grace: ['staff', 'on call'] };
  let provider;

  const hub = useHub(stage, async (hub) => {
    const listen = `127.0.0.1:${await freePort()}`;
    const redirectUri = `http://${listen}/monitor/api/v1/session/sso/callback`;
    provider = stage.keep(await startProvider(hub.dir, redirectUri, groups));
    const args = [
      ...['--base-path', '/monitor', '--oidc-page-url', `http://${listen}`],
      ...['--oidc-issuer', provider.issuer, '--oidc-ca-file', provider.certificate],
      ...['--oidc-client-id', CLIENT.client_id, '--oidc-label', LABEL],
      ...['--oidc-client-secret-file', hub.file('secret', `${CLIENT.client_secret}\n`)],
      ...['--oidc-viewer-groups', 'staff', '--oidc-operator-groups', 'on call'],
    ];
    return { listen, hosts: 2, args };
  });

  beforeEach(() => stage.useNewPage({ ignoreHTTPSErrors: true }));

  const button = (name, page = stage.page) => page.getByRole('button', { name, exact: true });
  const alert = (text, page = stage.page) => page.getByRole('alert').filter({ hasText: text });

  async function viaProvider(account, page = stage.page) {
    await page.goto(`${hub.url}#/alerts`);
    await button(LABEL, page).click();
    await page.getByLabel('Account').fill(account);
    await button('Continue', page).click();
  }

  async function withPassword(name) {
    await stage.page.getByLabel('Name').fill(name);
    await stage.page.getByLabel('Password').fill(PASSWORD);
    await stage.page.keyboard.press('Enter');
  }

  /** Checks that the screen is accessible, and that it fits a phone. */
  async function looksRight(name) {
    await stage.isAccessible(name);
    const size = stage.page.viewportSize();
    await stage.page.setViewportSize({ width: 390, height: 800 });
    assert.ok((await overflow(stage.page)) <= 0);
    await stage.page.emulateMedia({ colorScheme: 'dark' });
    await stage.picture(`${name}-phone`);
    await stage.page.setViewportSize(size);
  }

  job(stage, 'signs in at the provider and returns to the view', 2, async (hands) => {
    const { page } = stage;
    const view = `${hub.url}#/alerts?show=silences`;
    await page.goto(view);
    await hands.use(button(LABEL));
    await hands.type(page.getByLabel('Account'), 'grace');
    await hands.use(button('Continue'));
    await button('Signed in as grace (SSO)').waitFor();
    await button('Add silence').waitFor();
    assert.equal(page.url(), view);
  });

  it('does not take a person of the provider for the local user of that name', async () => {
    const { page } = stage;
    await viaProvider(USERS.admin);
    await button('Signed in as ada (SSO)').click();
    await page.getByText(/^Viewer:/).waitFor();
    const asked = page.waitForResponse(/second-factor$/);
    await page.goto(`${hub.url}#/settings?tab=account`);
    assert.equal((await (await asked).json()).is_available, false);
    assert.equal(await page.getByRole('button', { name: /2FA/ }).count(), 0);
  });

  it('refuses a person who left the groups, and signs their other browser out', async () => {
    const earlier = await stage.newPage({ ignoreHTTPSErrors: true });
    stage.use({ stop: () => earlier.context().close() });
    stage.expect(/status of 401/);
    groups.bob = ['staff'];
    await viaProvider('bob', earlier);
    await button('Signed in as bob (SSO)', earlier).waitFor();
    groups.bob = ['sales'];
    await viaProvider('bob');
    await alert('Your account has no access to this dashboard').waitFor();
    assert.equal(stage.page.url(), `${hub.url}#/alerts`);
    await button(LABEL, earlier).waitFor();
    await looksRight('sign-in-no-role');
    assert.match(hub.program.log, /"bob" has no role.*\["sales"\]/);
  });

  it('says that a sign-in was cancelled', async () => {
    await viaProvider('');
    await alert('The sign-in was cancelled').waitFor();
  });

  job(stage, 'sets up a second factor', 4, async (hands) => {
    const { page } = stage;
    const isByMouse = hands.way === 'mouse';
    const role = isByMouse ? 'viewer' : 'operator';
    await hub.open(role);
    await hands.use(page.getByRole('link', { name: 'Settings' }));
    await hands.use(page.getByRole('link', { name: 'Account' }));
    await hands.use(button('Set up 2FA'));
    const dialog = page.getByRole('dialog');
    const key = (await dialog.locator('code').textContent()).replaceAll(' ', '');
    const account = encodeURIComponent(`${USERS[role]}@${hub.program.listen.replace(':', ' ')}`);
    const uri = `otpauth://totp/Resources:${account}?secret=${key}&issuer=Resources`;
    const drawn = await dialog.getByRole('img').locator('path').getAttribute('d');
    const squares = encode(uri, { border: 4, ecc: 'M' }).data.flatMap((row, y) =>
      row.flatMap((isDark, x) => (isDark ? [`${x} ${y}`] : [])),
    );
    assert.deepEqual(drawn.match(/\d+ \d+/g), squares);
    if (isByMouse) await looksRight('second-factor');
    await hands.type(dialog.getByLabel('Code from the app'), codeOf(key));
    await hands.type(dialog.getByLabel('Your password'), PASSWORD);
    await hands.use(button('Turn on'));
    await dialog.getByRole('heading', { name: 'Save your recovery codes' }).waitFor();
    assert.match(await dialog.locator('code').textContent(), /^([a-z2-7-]{19}\n?){10}$/);
    if (isByMouse) await looksRight('recovery-codes');
    await page.keyboard.press('Escape');
    await page.getByText('10 recovery codes are left').waitFor();
    await page.locator(':focus', { hasText: 'Turn off 2FA' }).waitFor();
  });

  it('asks for the code after the password, until two-factor authentication is turned off', async () => {
    const { page } = stage;
    stage.expect(/status of (401|403|428)/);
    const { key } = (await hub.api('admin', 'POST', 'second-factor/key')).body;
    const proof = { password: PASSWORD, key, code: codeOf(key) };
    assert.equal((await hub.api('admin', 'POST', 'second-factor', proof)).status, 200);
    await page.goto(`${hub.url}#/settings?tab=account`);
    await withPassword(USERS.admin);
    await button('Back').click();
    await withPassword(USERS.admin);
    const code = page.getByLabel('Code').and(page.locator(':focus'));
    await code.fill(proof.code);
    await page.keyboard.press('Enter');
    await alert('This code is wrong or was used').waitFor();
    await looksRight('sign-in-code');
    await code.fill(codeOf(key, 1));
    await page.keyboard.press('Enter');

    await button('Turn off 2FA').click();
    const password = page.getByRole('dialog').getByLabel('Your password');
    await password.fill('wrong horse');
    await button('Turn off').click();
    await password.and(page.locator('[aria-invalid=true]')).fill(PASSWORD);
    await button('Turn off').click();
    await button('Set up 2FA').waitFor();
  });
});
