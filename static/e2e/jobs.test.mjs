/** Tests monitored jobs in the dashboard, with real pings. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { job } from './actions.mjs';
import { it, journey, overflow, until, useStage } from './harness.mjs';
import { useHub } from './settings.mjs';

const HOSTILE = '<img src=x onerror=alert(1)>';

describe('jobs', () => {
  const stage = useStage();
  const hub = useHub(stage, () => ({ rules: hub.file('rules.toml', '') }));

  const control = (role, name) => stage.page.getByRole(role, { name, exact: true });
  const button = (name) => control('button', name);
  const field = (name) => control('textbox', name);
  const shows = (text) => stage.page.getByText(text).first().waitFor();
  const verdict = (word) => stage.page.locator(`.head[data-verdict="${word}"]`).waitFor();
  const run = (outcome) => stage.page.locator(`[data-run="${outcome}"]`);
  const shownUrl = () => stage.page.getByText(/^http.*\/ping\//).textContent();
  const statusOf = async (url, body) => (await fetch(url, { method: 'POST', body })).status;
  /** Pings until it succeeds, as the web server learns of a token a moment after it is saved. */
  const ping = (url, body) => until(async () => (await statusOf(url, body)) === 200);

  async function set(part, path, value) {
    const { status, body } = await hub.change('admin', part, path, value);
    assert.equal(status, 200, JSON.stringify(body));
  }

  /** Adds a job through the API, and returns its ping URL. */
  async function addJob(name, keys) {
    const token = crypto.randomUUID();
    await set('rules', ['job', name], { token, every: '24h', ...keys });
    await until(async () => (await hub.api('admin', 'GET', `checks/job:${name}`)).status === 200);
    return `${hub.url}ping/${token}`;
  }

  async function choose(title, entry) {
    await button(`Actions for ${title}`).click();
    await button(entry).click();
  }

  job(stage, 'adds a job and shows its URL', 3, async (hands) => {
    const name = `buro-${hands.way}`;
    await addJob(name);
    await hub.open('admin');
    await hands.use(control('navigation', 'Main').getByRole('link', { name: /^Checks/ }));
    await hands.use(button('Add job'));
    await hands.type(field('Name'), `Büro ${hands.way}`);
    await hands.use(button('Save'));
    const url = await shownUrl();
    await shows(`; curl -fsS -m 10 --retry 5 --retry-connrefused -o /dev/null ${url}/$?`);
    await shows('Other hosts cannot reach 127.0.0.1');
    await shows('Waiting for the first ping');
    if (hands.way === 'mouse') await stage.isAccessible('job-url');
    await ping(`${url}/0`);
    await shows('The first ping has arrived');
    await button('Done').click();
    await verdict('up');
    // The job's id gets a suffix, as its name was taken.
    await shows(`ID: job:${name}-2`);
    assert.ok(!(await stage.page.content()).includes(url.split('/').pop()));
  });

  it('previews a cron expression in its zone, and shows errors at their fields', async () => {
    const page = await stage.useNewPage({ width: 390, locale: 'en-GB', timezoneId: 'Asia/Tokyo' });
    stage.expect(/status of 400/);
    await addJob('report');
    await hub.open('admin', '#/checks/job:report');
    await verdict('unknown');
    await choose('report', 'Edit…');
    await control('radio', 'Cron expression').check();
    await field('Cron expression').fill('61 * * * *');
    await shows('This is not a cron expression');
    await button('Save').click();
    await field('Cron expression').and(page.locator('[aria-invalid="true"]')).waitFor();
    await button('First Saturday').click();
    await control('combobox', 'Time zone').fill('America/New_York');
    await until(async () => (await page.getByText(/^Sat,? [1-7] .* 03:00$/).count()) === 5);
    assert.equal(await page.locator('[aria-invalid="true"]').count(), 0);
    await stage.isAccessible('job-form-phone');
    await button('Save').click();
    await shows('(0 3 * * SAT#1, America/New_York)');
  });

  journey('shows runs and their alert, and output as text and only to operators', async () => {
    const url = await addJob('borg', { display_name: 'Borg' });
    await hub.open('operator', '#/checks/job:borg');
    await ping(`${url}/start`);
    await run('running').waitFor();
    await ping(`${url}/log`, 'pruning');
    await ping(`${url}/2`, `disk full\n${HOSTILE}`);
    await verdict('down');
    await run('failure').getByRole('cell', { name: '2', exact: true }).waitFor();
    await run('failure').getByRole('button').click();
    await stage.page.locator('.details').getByText(HOSTILE).waitFor();
    await stage.isAccessible('job');
    await stage.page.setViewportSize({ width: 390, height: 800 });
    await stage.picture('job-phone', { fullPage: true });
    assert.ok((await overflow(stage.page)) <= 0);

    await stage.page.getByRole('link', { name: /Borg is down/ }).click();
    await control('heading', 'Last log lines').waitFor();
    await stage.picture('job-alert');
    await control('link', 'Recent runs').click();
    await choose('Borg', 'Silence…');
    await button('Silence').click();
    await shows('Job Borg');

    await hub.open('viewer', '#/checks/job:borg');
    await run('failure').waitFor();
    assert.equal(await stage.page.locator('[data-run]').count(), 1);
    assert.doesNotMatch(await stage.page.content(), /disk full|pruning/);
    await hub.open('admin', '#/checks');
    await stage.page.locator('[data-check="job:borg"]').getByText('last ping').waitFor();
    await button('Add job').waitFor();
    await stage.picture('jobs-phone');
    assert.ok((await overflow(stage.page)) <= 0);
  });

  it('replaces the URL, pauses, publishes and removes a job', async () => {
    stage.expect(/status of 404/);
    const first = await addJob('sync', { post_only: true });
    await ping(first);
    await hub.open('admin', '#/checks/job:sync');
    await choose('sync', 'Replace URL…');
    await button('Replace URL').click();
    const second = await shownUrl();
    await shows('Waiting for the first ping');
    await shows(`-X POST ${second}/$?`);
    await ping(second);
    await shows('The first ping has arrived');
    assert.equal(await statusOf(first), 404);
    await button('Done').click();

    await button('Pause').click();
    await shows('This job is paused');
    await verdict('unknown');
    await button('Resume').click();
    await shows('waiting for its next run');
    await choose('sync', 'Remove');
    await until(() => stage.page.url().endsWith('#/checks'));
    await button('Undo').click();
    await stage.page.getByRole('link', { name: 'sync', exact: true }).click();
    await ping(second);
    await verdict('up');

    await hub.open('admin', '#/settings?tab=status');
    await control('checkbox', 'sync Job').check();
    await stage.page.getByRole('button', { name: /^Publish/ }).click();
    await until(async () => /sync/.test(await (await fetch(`${hub.url}status/`)).text()));
    await control('link', 'Change log').click();
    await shows('Replaced the ping URL of the job sync.');
    await shows('Removed the job sync (interval: 24 h, POST-only mode: on).');
    await stage.picture('job-changes');
    await control('navigation', 'Main')
      .getByRole('link', { name: /^Checks/ })
      .click();
    await button('Actions for sync').waitFor();
    await stage.picture('job-list');
  });

  it('shows a late job from the rules file, and offers no way to change it', async () => {
    hub.file('rules.toml', `[job.cleanup]\ntoken = "${crypto.randomUUID()}"\nevery = "2s"`);
    await hub.open('admin', '#/checks?state=down');
    await control('link', 'cleanup').click();
    await run('missed').waitFor();
    await shows('from rules.toml');
    await button('Actions for cleanup').click();
    await button('Plan maintenance…').waitFor();
    assert.equal(await button('Replace URL…').or(button('Remove')).count(), 0);
  });
});
