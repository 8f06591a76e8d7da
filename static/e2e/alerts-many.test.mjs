/** Tests silencing all hosts with a label in few actions, and the alert banner above the hosts. */

import assert from 'node:assert/strict';
import { before, beforeEach, describe } from 'node:test';
import { it, overflow, until, useStage } from './harness.mjs';
import { hostNames } from './hosts.mjs';
import { tabTo } from './menu.mjs';
import { alertsOf, startObserved } from './observer.mjs';

/** Three hosts of each role, and two more. All have the level LOW and 12 % CPU usage. */
const HOSTS = [...hostNames(30), 'sim-0025', 'sim-1025'];
const DATABASES = HOSTS.filter((host) => host.startsWith('db-'));

const HOUR_MS = 3_600_000;
const MAX_TABS = 15;

describe('working with alerts', () => {
  const stage = useStage();
  let server;
  let observer;
  let page;
  /** Ids of the twelve alerts that each test begins with, the newest first. */
  let ids;

  before(async () => {
    ({ server, observer } = await startObserved(stage, 'alerts-many', HOSTS));
    await until(async () => {
      const responses = await Promise.all(
        HOSTS.map((host) => fetch(new URL(`api/v1/hosts/${host}`, server.url))),
      );
      return responses.every(({ ok }) => ok);
    });
  });

  beforeEach(async () => {
    page = stage.page;
    ids = await observer.reset(alertsOf(HOSTS.slice(0, 12)));
  });

  const button = (name) => page.getByRole('button', { name });
  const dialog = () => page.getByRole('dialog');
  const banner = () => page.getByRole('region', { name: 'Active alerts' });
  const silences = async (count) => {
    await until(async () => (await observer.silences()).length === count);
    return observer.silences();
  };

  const alertsLink = () => page.locator('header').getByRole('link', { name: /^Alerts/ });

  async function enter(control) {
    await tabTo(page, control, MAX_TABS);
    await page.keyboard.press('Enter');
  }

  const ACTIONS = {
    mouse: [
      () => alertsLink().click(),
      () => button('Add silence').click(),
      async () => {
        await dialog().getByRole('checkbox', { name: 'role=db' }).check();
        await button('Silence 3 hosts').waitFor();
        assert.deepEqual(await observer.silences(), []);
      },
      () => button('Silence 3 hosts').click(),
    ],
    keyboard: [
      () => enter(alertsLink()),
      () => enter(button('Add silence')),
      async () => {
        await dialog().waitFor();
        await page.keyboard.type('role=db\n');
      },
    ],
  };

  for (const [device, actions] of Object.entries(ACTIONS)) {
    it(`silences a label for an hour in ${actions.length} actions by ${device}, without a name`, async () => {
      await page.goto(server.url);
      await page.locator('[data-host]').first().waitFor();
      // The mouse needs one more action, because a clicked label must be confirmed.
      assert.ok(actions.length <= (device === 'mouse' ? 4 : 3));
      for (const action of actions) await action();
      await page.locator('[data-silence]').getByText('role=db, 3 hosts').waitFor();
      assert.deepEqual(
        (await silences(3)).map((one) => [one.host, one.until_ms - one.from_ms, one.by]).sort(),
        DATABASES.map((host) => [host, HOUR_MS, 'anonymous']),
      );
    });
  }

  it('names open alerts above the fleet, in a banner that keeps its height', async () => {
    const processes = [{ pid: 1, name: 'ffmpeg', cpu_percentage: 81, memory_bytes: 1 }];
    const cpu = { kind: 'level', resource: 'cpu', level: 'HIGH', percentage: 97 };
    const [id] = await observer.raise([{ host: 'sim-0025', ...cpu, details: { processes } }]);
    await page.goto(server.url);
    const first = banner().getByRole('link', { name: /^sim-0025/ });
    await first.getByText('now 12%').waitFor();
    assert.match(
      await first.textContent(),
      /^sim-0025: CPU at 97% since .*\d.* · ffmpeg 81%\s+Critical/,
    );
    assert.match(await first.getAttribute('href'), /^#\/alerts\/alert-\d+$/);
    await banner().getByRole('link', { name: '13 open' }).waitFor();
    await stage.isAccessible('banner');
    const height = async () => (await banner().boundingBox()).height;
    const before = await height();
    await observer.clear(ids);
    await banner().getByRole('link', { name: '1 open', exact: true }).waitFor();
    assert.equal(await height(), before);

    await page.setViewportSize({ width: 390, height: 844 });
    await until(async () => (await height()) <= 50 && (await overflow(page)) <= 0);

    await observer.acknowledge(id, { by: 'Ada' });
    await banner().getByText('1 alert, acknowledged or silenced').waitFor();
    await observer.clear([id]);
    await banner().waitFor({ state: 'detached' });
  });

  it('keeps the space of the banner while the pointer is in the list', async () => {
    await page.goto(server.url);
    await banner().waitFor();
    await page.locator('[data-host]').first().hover();
    await observer.reset([]);
    await banner().getByText('No active alerts').waitFor();
    await page.mouse.move(0, 0);
    await banner().waitFor({ state: 'detached' });
  });
});
