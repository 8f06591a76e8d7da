/** What holds for all settings: the log, undoing, the files, the lock, and the first steps. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { overflow, startAll, until, useStage } from './harness.mjs';
import { PASSWORD, useHub } from './settings.mjs';

const OWN = '# Mine.\n[default.cpu]\nraise = 91\n';
const PHONE = { type: 'ntfy', url: 'http://127.0.0.1:9/a-secret-topic' };

describe('settings on the page', () => {
  const stage = useStage();
  const hub = useHub(stage, () => ({
    rules: hub.file('rules.toml', OWN),
    args: ['--add-host-command', 'resources host add'],
  }));

  const rules = async (role = 'admin') => (await hub.api(role, 'GET', 'settings/rules')).body;

  it('shows a new hub three steps until they are done', async () => {
    const page = await stage.useNewPage({ firstSteps: true });
    const steps = page.getByRole('region', { name: 'First steps' });
    await hub.open('admin');
    await steps.waitFor();
    assert.deepEqual(await steps.getByRole('link').allTextContents(), [
      'Get notified',
      'Add a host',
    ]);
    await stage.isAccessible('first-steps');
    await steps.getByRole('link', { name: 'Get notified' }).click();
    await page.getByRole('dialog').waitFor();
    assert.equal(await page.getByText('forgets its settings').count(), 0);

    assert.equal((await hub.change('admin', 'rules', ['reaction', 'phone'], PHONE)).status, 200);
    await hub.open('admin');
    await steps.getByText('Get notified: done').waitFor();
    await steps.getByRole('button', { name: 'Hide the first steps' }).click();
    await steps.waitFor({ state: 'detached' });
  });

  it('logs a change with its author, and undoes it', async () => {
    const { page } = stage;
    await hub.change('operator', 'rules', ['default', 'memory'], { raise: 70 });
    await hub.change('operator', 'rules', ['default', 'memory'], { raise: 75 });
    await hub.open('admin', '#/settings?tab=changes');
    const entry = (text) => page.getByRole('listitem').filter({ hasText: text });
    assert.match(await entry('70 to 75').textContent(), /oscar/);
    await stage.isAccessible('changes');

    stage.expect(/status of 409/);
    await entry('(raise 70)').getByRole('button', { name: 'Undo' }).click();
    await entry('(raise 70)').getByText('changed this again').waitFor();
    await entry('70 to 75').getByRole('button', { name: 'Undo' }).click();
    assert.match(await entry('75 to 70').textContent(), /ada/);
    assert.equal((await rules()).page.default.memory.raise, 70);
    assert.equal(readFileSync(join(hub.folder, 'rules.toml'), 'utf8'), OWN);
  });

  it('shows and downloads its files without secrets', async () => {
    const page = await stage.useNewPage({ width: 390 });
    await hub.change('admin', 'rules', ['reaction', 'phone'], PHONE);
    await hub.open('admin', '#/settings?tab=files');
    await page.locator('pre').getByText('[reaction.phone]').waitFor();
    await stage.isAccessible('files');
    assert.ok((await overflow(page)) <= 0);
    const download = page.waitForEvent('download');
    await page.getByRole('link', { name: 'Download: Thresholds, notifications and jobs' }).click();
    await (await download).saveAs(join(hub.folder, 'download'));
    const text = readFileSync(join(hub.folder, 'download'), 'utf8');
    assert.match(text, /type = "ntfy"/);
    const answers = await Promise.all(
      ['', '/changes'].map((path) => hub.api('admin', 'GET', `settings/rules${path}`)),
    );
    assert.doesNotMatch(text + JSON.stringify(answers), /a-secret-topic/);
    assert.match(readFileSync(join(hub.settingsDir, 'rules/rules.toml'), 'utf8'), /a-secret-topic/);
  });

  it('keeps what needs an admin from other roles', async () => {
    const { body: change } = await hub.change('admin', 'rules', ['reaction', 'other'], PHONE);
    for (const role of ['operator', 'viewer', 'link']) {
      assert.equal((await rules(role)).page.reaction, undefined, role);
      assert.doesNotMatch((await hub.api(role, 'GET', 'settings/rules/text')).body, /ntfy/);
      const undo = await hub.api(role, 'POST', `settings/rules/changes/${change.id}/undo`);
      assert.equal(undo.status, 403, role);
    }
    const { body: log } = await hub.api('operator', 'GET', 'settings/rules/changes');
    assert.doesNotMatch(JSON.stringify(log), /ntfy/);
    assert.equal((await hub.api('viewer', 'GET', 'settings/rules/changes')).status, 403);
  });

  it('refuses the later of two changes that began at once', async () => {
    const { revision: seen } = await rules();
    const save = (role, raise) =>
      hub.api(role, 'POST', 'settings/rules/changes', {
        seen,
        edits: [{ path: ['default', 'disk'], value: { raise } }],
      });
    const answers = await Promise.all([save('admin', 60), save('operator', 65)]);
    assert.deepEqual(answers.map(({ status }) => status).sort(), [200, 409]);
  });

  /** A second server of the same users; `args` make it differ. */
  async function other(args) {
    const { url } = stage.use(await startAll({ args: ['--users', hub.users, ...args] }));
    const post = (path, data) => stage.page.request.post(`${url}api/v1/${path}`, { data });
    await post('session', { name: 'ada', password: PASSWORD });
    const edits = [{ path: ['default', 'cpu'], value: { raise: 50 } }];
    return { url, answer: await post('settings/rules/changes', { edits }) };
  }

  it('can be locked', async () => {
    const { url, answer } = await other(['--editing', 'off']);
    assert.equal(answer.status(), 423);
    await stage.page.goto(`${url}#/settings`);
    await stage.page.getByText('Editing is locked').waitFor();
  });

  it('offers the text to copy where the service runs elsewhere', async () => {
    const { url, answer } = await other(['--no-observer']);
    assert.equal(answer.status(), 503);
    assert.equal((await answer.json()).text, '[default.cpu]\nraise = 50\n');
    await stage.page.goto(`${url}#/settings`);
    await until(() => stage.page.getByText('is not running on this server').isVisible());
  });
});
