/** Tests silences that are scheduled ahead, repeat, or count as maintenance. */

import assert from 'node:assert/strict';
import { before, describe } from 'node:test';
import { it, journey, overflow, until, useStage } from './harness.mjs';
import { hostName, hostNames } from './hosts.mjs';
import { alertsOf, startObserved } from './observer.mjs';

const HOST = hostName(0);

/** A time zone that is nine hours ahead of UTC all year. */
const ZONE = 'Asia/Tokyo';

describe('planned silences', () => {
  const stage = useStage();
  let server;
  let observer;
  let page;

  before(async () => {
    ({ server, observer } = await startObserved(stage, 'silences-planned', hostNames(2)));
    await observer.reset(alertsOf([HOST]));
  });

  const dialog = () => page.getByRole('dialog');
  const submit = () => dialog().locator('button[type=submit]').click();
  const listed = async () => (await fetch(new URL('api/v1/silences', server.url))).json();
  const openAlerts = (count) =>
    until(async () => (await page.title()).startsWith('(1 alert') === (count === 1));

  async function openForm(options) {
    page = await stage.useNewPage({ timezoneId: ZONE, ...options });
    await page.goto(`${server.url}#/alerts?show=silences`);
    await page.getByRole('button', { name: 'Add silence' }).click();
    await dialog().getByLabel('Find a host, label, check or group').fill(HOST);
  }

  journey('weekly maintenance has its next time, silences nothing yet, and is ended', async () => {
    await openForm({ width: 390, height: 844 });
    await dialog().getByLabel('Later').check();
    await dialog().getByRole('textbox', { name: 'Date and time' }).fill('2020-01-01T03:00');
    await submit();
    await dialog().getByText('cannot start in the past').waitFor();
    const day = new Date(Date.now() + 3 * 86_400_000).toISOString().slice(0, 10);
    await dialog().getByRole('textbox', { name: 'Date and time' }).fill(`${day}T03:00`);
    await dialog().getByLabel('Repeat').selectOption('Every week');
    await dialog().getByLabel('Maintenance: does not count against uptime').check();
    await dialog().getByLabel('Public notice').fill('<b>Upgrade</b> of the database');
    await stage.isAccessible('silence-form-phone');
    assert.equal(await dialog().evaluate((one) => one.scrollWidth - one.clientWidth), 0);
    await submit();

    const row = page.getByRole('list', { name: 'Scheduled silences' }).getByRole('listitem');
    await row.getByText('<b>Upgrade</b> of the database').waitFor();
    const fromMs = Date.parse(`${day}T03:00+09:00`);
    assert.equal(Date.parse(await row.locator('time').getAttribute('datetime')), fromMs);
    const { silences, planned } = await listed();
    const weekday = new Date(day).toUTCString().slice(0, 3);
    assert.deepEqual(
      [silences, planned[0].repeat, planned[0].maintenance],
      [[], { days: [weekday.toLowerCase()], zone: ZONE }, true],
    );
    await row.getByText(`Every ${weekday}`).waitFor();
    await stage.picture('silences-planned-phone');
    assert.ok((await overflow(page)) <= 0);
    await openAlerts(1);

    await page.goto(`${server.url}#/hosts/${HOST}`);
    await row.waitFor();
    assert.equal(await page.getByText(/silenced/i).count(), 0);
    await row.getByRole('button', { name: 'End series' }).click();
    await row.waitFor({ state: 'detached' });
    await until(async () => (await listed()).planned === undefined);
  });

  it('a daily series that begins now silences at once, and ends as a whole', async () => {
    await openForm({ theme: 'dark' });
    await dialog().getByLabel('Repeat').selectOption('Every day');
    await dialog().getByLabel('24').check();
    await submit();
    await dialog().getByText('must be shorter').waitFor();
    await dialog().getByRole('radio', { name: '4 h', exact: true }).check();
    await stage.picture('silence-form');
    await submit();
    await openAlerts(0);
    const body = { host: hostName(1), by: 'Ada', for_ms: 60_000, from_ms: Date.now() + 3_600_000 };
    const address = new URL('api/v1/silences', server.url);
    await fetch(address, { method: 'POST', body: JSON.stringify(body) });
    const cancel = page.getByRole('button', { name: 'Cancel the scheduled silence' });
    await cancel.waitFor();
    await stage.isAccessible('silences-planned');
    assert.equal(await page.getByText('cannot be stored').count(), 0);
    await cancel.click();
    await cancel.waitFor({ state: 'detached' });
    await page.getByRole('button', { name: 'End series' }).click();
    await page.getByText('Nothing is silenced').waitFor();
    await openAlerts(1);
    assert.deepEqual(await listed(), { silences: [] });
  });
});
