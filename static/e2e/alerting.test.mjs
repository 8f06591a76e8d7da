/**
 * Tests that the dashboard warns when notifications cannot be delivered, and says why an alert
 * ended.
 */

import assert from 'node:assert/strict';
import { before, describe } from 'node:test';
import { it, overflow, useStage } from './harness.mjs';
import { startObserved } from './observer.mjs';

const HOST = 'sim-0001';

describe('alerting', () => {
  const stage = useStage();
  let server;
  let observer;

  before(async () => {
    ({ server, observer } = await startObserved(stage, 'alerting', [HOST, 'sim-0002']));
  });

  it('names a target that keeps failing, and its cause in the status', async () => {
    const page = await stage.useNewPage({ width: 390, height: 844 });
    const atMs = Date.now();
    const last_failure = 'the server answered 401 Unauthorized: <b>no token</b>';
    await observer.live([
      { name: 'mail', kind: 'email', last_success_ms: atMs },
      { name: 'phone', kind: 'ntfy', last_failure, last_failure_ms: atMs, failing_since_ms: atMs },
    ]);
    await page.goto(`${server.url}#/alerts`);
    await page
      .locator('[data-alerting]')
      .getByText('Notifications to phone keep failing.')
      .waitFor();
    await page.getByRole('link', { name: 'Details' }).click();
    await page.locator('[data-target=phone]').getByText(last_failure).waitFor();
    await page.locator('[data-target=mail] [data-mood=good]').waitFor();
    await stage.isAccessible('alerting-targets');
    assert.ok((await overflow(page)) <= 0);
  });

  it('reports two trackers that share a host name, and says why alerts ended', async () => {
    const { page } = stage;
    await observer.live();
    const [shared, disk] = await observer.raise([
      { host: HOST, kind: 'failed', resource: 'host-name', note: 'one has 8 GiB, one 16 GiB' },
      { host: HOST, kind: 'level', resource: 'disk:/mnt', level: 'HIGH', percentage: 97 },
    ]);
    const row = (id) => page.locator(`[data-alert="${id}"]`);
    await page.goto(`${server.url}#/hosts/${HOST}`);
    await row(shared).getByText('Two hosts use this name').waitFor();
    await row(shared).getByText('one has 8 GiB').waitFor();
    await stage.picture('alerting-shared-name');

    // A row under the pointer stays in the list after its alert has ended.
    await page.goto(`${server.url}#/alerts`);
    await page.getByRole('grid').locator(`[data-alert="${disk}"]`).hover();
    await observer.clear([disk], Date.now(), 'gone');
    await row(disk).getByText('No longer reported').waitFor();
    await observer.clear([shared]);
    await page.goto(`${server.url}#/alerts?show=history`);
    await row(shared).getByText('Recovered').waitFor();
    await row(disk).getByText('No longer reported').waitFor();
    await stage.picture('alerting-ends');
  });
});
