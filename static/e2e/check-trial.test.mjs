/** Tests trying a check before it is saved, and domain checks. All targets are on loopback. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { after, describe } from 'node:test';
import { it, journey, until, useStage } from './harness.mjs';
import { useHub } from './settings.mjs';

const ONLY_CHECKS = ['--collectors-include', 'check', '--collectors-exclude', ''];
const NO_RESULT = /status of 404/;
const DAY_MS = 86_400_000;

/** A website, IANA's list and the registry of .test in one. */
const server = createServer(({ url }, response) => {
  const eventDate = new Date(Date.now() + 10.5 * DAY_MS);
  const nextYear = { eventAction: 'expiration', eventDate: new Date(Date.now() + 360 * DAY_MS) };
  const bodies = {
    '/dns.json': { services: [[['test'], [`http://${target}/`]]] },
    '/domain/shop.test': { events: [{ eventAction: 'expiration', eventDate }] },
    '/domain/unpaid.test': { events: [nextYear], status: ['auto renew period'] },
    '/domain/lapsed.test': { events: [nextYear], status: ['redemption period'] },
  };
  response.end(JSON.stringify(bodies[url] ?? 'Welcome'));
});
await once(server.listen(0, '127.0.0.1').unref(), 'listening');
const target = `127.0.0.1:${server.address().port}`;

describe('testing a check before it is saved', () => {
  const stage = useStage();
  const defaults = `[default]\nrdap_list = "http://${target}/dns.json"`;
  const hub = useHub(stage, () => ({
    args: ['--host', 'hub', '--checks', hub.file('checks.toml', defaults), ...ONLY_CHECKS],
  }));
  after(() => server.close());

  const button = (name) => stage.page.getByRole('button', { name, exact: true });
  const field = (name) => stage.page.getByRole('dialog').getByLabel(name, { exact: true });
  const shows = (text) => stage.page.getByText(text).first().waitFor();
  const get = async (path) => (await hub.api('admin', 'GET', path)).body;
  const published = () => fetch(`${hub.url}status/status.json`).then((response) => response.text());

  async function begin(address) {
    stage.expect(NO_RESULT);
    await hub.open('admin', '#/checks');
    await button('Add check').click();
    await field('Address').fill(address);
  }

  journey(
    'offers the other scheme, asks after a failure, and counts a typo as no outage',
    async () => {
      await begin(target);
      await field('Name').fill('site');
      await field('Response must contain').fill('Welcom!');
      await button('Test').click();
      await button('Use http://').waitFor();
      await stage.isAccessible('check-test');
      await button('Use http://').click();
      await shows('status 200, but the text "Welcom!" is missing');
      await button('Save').click();
      await shows('Save it anyway?');
      assert.equal((await get('settings/checks')).page.check?.site, undefined);
      await button('Save anyway').click();
      await shows('This check has not passed yet');
      assert.deepEqual((await get('checks/site/uptime')).outages, []);
      await hub.change('admin', 'status', ['show'], [{ check: 'site', name: 'Our site' }]);
      await until(async () => (await published()).includes('Our site'));
      const { entries, incidents } = JSON.parse(await published());
      assert.deepEqual([entries[0].state, incidents], ['unknown', []]);
      await shows(`address: http://${target}`);
    },
  );

  it('is for admins, and sends no stored secret to another address', async () => {
    const path = ['check', 'cache'];
    await hub.change('admin', 'checks', path, {
      url: 'redis://127.0.0.1:1',
      password: 'hunter2',
      enabled: false,
    });
    const edits = [{ path, value: { url: `redis://${target}`, password: { hidden: true } } }];
    const trial = (role) =>
      hub.api(role, 'POST', 'settings/checks/trial', { name: 'cache', edits });
    assert.equal((await trial('operator')).status, 403);
    assert.deepEqual((await trial('admin')).body.field, [...path, 'password']);
  });

  it('warns about a domain, and asks for the date if the registry has none', async () => {
    await begin('domain://shop.test');
    await button('Save').click();
    await shows('Domain needs renewal');
    await stage.isAccessible('domain');
    await button('Actions for shop.test').click();
    await button('Silence…').click();
    await stage.page.getByRole('dialog').locator('[type="submit"]').click();
    await until(async () => (await get('silences')).silences[0]?.resource === 'domain:shop.test');
    assert.equal((await get('checks/shop.test?period=24h')).uptime, undefined);

    await begin('domain://shop.example');
    await button('Save').click();
    await shows('publishes no date');
    await stage.picture('domain-date');
    await field('Expiry date').fill('2099-05-31');
    await button('Save').click();
    await shows('May 31, 2099');
    await hub.open('admin', '#/checks');
    await stage.page.locator('[data-check="shop.example"]').getByText('Valid').waitFor();
    await stage.picture('domains');
  });

  it('shows no domain as valid that has lapsed, or may not be paid', async () => {
    for (const [name, cause] of [
      ['unpaid.test', 'make sure that the renewal was paid'],
      ['lapsed.test', 'the domain has lapsed'],
    ]) {
      await begin(`domain://${name}`);
      await button('Save').click();
      if (name === 'lapsed.test') await button('Save anyway').click();
      await shows(cause);
      await stage.picture(name);
    }
    await hub.open('admin', '#/checks');
    const row = (name) => stage.page.locator(`[data-check="${name}"]`);
    await row('unpaid.test').getByText('Unconfirmed', { exact: true }).waitFor();
    await row('lapsed.test').getByText('Down', { exact: true }).waitFor();
    await stage.picture('domains-at-risk');
  });

  it('warns that a check keeps a pasted database awake', async () => {
    await begin("psql 'postgresql://app:hunter2@127.0.0.1:1/shop?channel_binding=require'");
    await shows('billed by the hour');
    await stage.picture('database-form');
  });
});
