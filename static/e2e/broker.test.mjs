/**
 * Tests the dashboard while the web server cannot use its broker. These tests break the broker, so
 * they start a RabbitMQ node of their own.
 */

import assert from 'node:assert/strict';
import { before, beforeEach, describe } from 'node:test';
import { Broker } from './broker.mjs';
import { Publisher } from './bus.mjs';
import { it, startAnalyzer, startSimulation, startWeb, useStage } from './harness.mjs';
import { Indicators, LAST_KNOWN, LATE, NO_ANALYSES, SILENT } from './indicators.mjs';
import { Observer } from './observer.mjs';

const HOST = 'sim-0001';

/** A user whose password changes. */
const OTHER_USER = 'page';

describe('the page of a server without its broker', () => {
  const stage = useStage();
  const indicators = new Indicators(stage);
  let broker;
  let web;

  before(async () => {
    broker = stage.keep(await Broker.start({ users: [OTHER_USER] }));
    web = stage.keep(await startWeb(broker.url));
    stage.keep(startAnalyzer(broker.url));
    stage.keep(startSimulation(broker.url, { hosts: 10 }));
  });

  beforeEach(async () => {
    await open();
    await indicators.areGood();
  });

  const open = (route = '/') => stage.page.goto(`${web.url}#${route}`);

  it('says that the broker is down, in every view and to people who want to change something', async () => {
    const { page } = stage;
    const publisher = await Publisher.connect(broker.url);
    const observer = new Observer(publisher, web.url);
    const [id] = await observer.raise([{ host: HOST, kind: 'clock' }]);
    await observer.isKnown();
    await publisher.stop();
    broker.settle();
    broker.kill();
    const happened = /The server lost its connection to the broker\./;
    await indicators.areBad({
      notice: [happened, /Reason: .+\./, /The server keeps reconnecting\./, LAST_KNOWN],
      link: ['broker', 'not connected', 'bad'],
    });
    await stage.isAccessible('notice', { inBothThemes: true });
    for (const [view, complete] of [
      ['map', '[role="listbox"] canvas'],
      [`hosts/${HOST}`, '[data-chart="disks-0"] canvas'],
    ]) {
      await open(`/${view}`);
      await page.locator(complete).waitFor();
      await indicators.message(happened).waitFor();
      await stage.picture(`no-broker-${view.split('/')[0]}`);
    }
    await open('/alerts');
    stage.expect(/status of 503/);
    const acknowledge = page.locator(`[data-alert="${id}"]`).getByRole('button', {
      name: /^Acknowledge/,
    });
    await acknowledge.click();
    await page.getByLabel('Your name').fill('Ada');
    await page.getByRole('dialog').locator('button[type=submit]').click();
    const response = page.getByRole('dialog').getByRole('alert');
    await response.waitFor();
    assert.match(await response.textContent(), /broker/);
    for (const name of ['Cancel', 'Discard']) await page.getByRole('button', { name }).click();
    await broker.startAgain();
    await open();
    await indicators.areGood();
  });

  it('says that analyses stopped when the broker accepts no messages', async () => {
    broker.control('set_vm_memory_high_watermark', '0.00001');
    await indicators.areBad({ notice: NO_ANALYSES });
    // The dashboard must not call any host late or offline because of the broker.
    for (const text of [LATE, SILENT]) assert.equal(await indicators.message(text).count(), 0);
    broker.control('set_vm_memory_high_watermark', '0.8');
    await indicators.areGood();
  });

  it('says why the broker refuses a server that was connected', async () => {
    const { page } = stage;
    const url = broker.url.replace('guest:guest', `${OTHER_USER}:${OTHER_USER}`);
    const other = stage.use(await startWeb(url));
    await page.goto(other.url);
    await indicators.areGood();
    broker.control('change_password', OTHER_USER, 'another');
    broker.control('close_all_user_connections', OTHER_USER, 'maintenance');
    await indicators.message('The server lost its connection to the broker.').waitFor();
    await page.getByText('Reason: ACCESS_REFUSED').waitFor();
    await stage.picture('fault-refused');
  });
});
