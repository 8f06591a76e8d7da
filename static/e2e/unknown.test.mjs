/** Tests that no view shows an offline or late host as healthy, and that odd names do no harm. */

import assert from 'node:assert/strict';
import { before, describe } from 'node:test';
import { Publisher } from './bus.mjs';
import { brokerUrl, it, overflow, until, useStage } from './harness.mjs';
import { measureOf } from './hosts.mjs';
import { startObserved } from './observer.mjs';

const [WELL, LATE, DEAD, ODD] = ['a', 'b', 'c', 'd'].map((one) => `backup-${one}.fra.example.com`);
const PHONE = { width: 390, height: 800 };

describe('hosts whose state is unknown', () => {
  const stage = useStage({ sharesPage: true });
  let server;

  before(async () => {
    let observer;
    ({ server, observer } = await startObserved(stage, 'unknown', [WELL, DEAD]));
    const publisher = stage.keep(await Publisher.connect(brokerUrl('unknown')));
    const disks = [{ mount_point: '/mnt/\u202egpj.exe', total_bytes: 100, used_bytes: 37 }];
    await publisher.measures([
      [LATE, measureOf(LATE, { interval_ms: 200 })],
      [ODD, measureOf(ODD, { interval_ms: 3_600_000, cpu_percentage: 0.0412, disks })],
    ]);
    await observer.reset([{ host: DEAD, kind: 'silent' }]);
  });

  const open = (path) => stage.page.goto(`${server.url}#${path}`);
  const listed = () =>
    stage.page.locator('[data-host]').evaluateAll((all) => all.map((one) => one.dataset.host));

  it('stand first, and are counted the same in table, map and wall', async () => {
    const { page } = stage;
    const isOrdered = async () => (await listed()).join() === [DEAD, LATE, WELL, ODD].join();
    await open('/?q=backup');
    await until(isOrdered);
    await page.locator(`[data-host="${DEAD}"]`).getByText('Offline', { exact: true }).waitFor();
    for (const status of ['offline', 'unknown']) {
      await page.locator(`[data-count="${status}"]`, { hasText: /^1$/ }).waitFor();
    }
    await page.locator(`[data-host="${ODD}"]`).getByText('<0.1%').waitFor();
    await stage.isAccessible('dead-in-table', { inBothThemes: true });
    await open('/map?q=backup&group=name');
    await page.getByText('4 hosts: 1 Offline, 1 Unknown, 2 OK.').waitFor();
    await open(`/map?q=backup&group=name&selected=${DEAD}`);
    await page.getByRole('listbox', { name: 'Map of hosts' }).focus();
    await page.locator('.tip').getByText('Offline').waitFor();
    await stage.picture('dead-on-map');
    await open('/wall?q=backup');
    await page.getByText(/1 Offline\s*1 Unknown\s*2 OK/).waitFor();
    await until(isOrdered);
    const small = page.locator(`[data-host="${ODD}"]`).getByText('<1%');
    assert.ok(await small.evaluate((one) => one.scrollWidth <= one.clientWidth));
    await stage.picture('dead-on-wall');
  });

  it('are named in full in the banner of a phone', async () => {
    const { page } = stage;
    await page.setViewportSize(PHONE);
    await open('/');
    const name = page.getByRole('region', { name: 'Active alerts' }).getByText(DEAD);
    assert.ok(await name.evaluate((one) => one.scrollWidth <= one.clientWidth));
    assert.ok((await overflow(page)) <= 0);
    await stage.picture('dead-on-phone');
  });

  it('cannot reverse text by a name, and still have the history of that name', async () => {
    const { page } = stage;
    await until(async () => (await fetch(`${server.url}api/v1/hosts/${ODD}/history`)).ok);
    // A fixed range has no live samples, so the value comes from history.
    await open(`/hosts/${ODD}?from=${Date.now() - 600_000}&to=${Date.now()}`);
    await page.locator('figure').getByRole('cell', { name: '37.0%' }).first().waitFor();
    assert.doesNotMatch(await page.content(), /\p{Bidi_Control}/u);
    await open('/');
    const field = page.getByRole('combobox', { name: 'Filter hosts' });
    await field.fill('\u202ebackup-d');
    assert.equal(await field.inputValue(), 'backup-d');
  });
});
