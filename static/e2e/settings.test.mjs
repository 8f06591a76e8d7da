/** Tests what all settings have in common: the change log, undo, the files, and the first steps. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe } from 'node:test';
import { journey, overflow, useStage } from './harness.mjs';
import { useHub } from './settings.mjs';

const OWN = '# Mine.\n[default.cpu]\nraise = 91\n';
const PHONE = { type: 'ntfy', url: 'http://127.0.0.1:9/a-secret-topic' };

describe('settings on the dashboard', () => {
  const stage = useStage();
  const hub = useHub(stage, () => ({
    rules: hub.file('rules.toml', OWN),
    args: ['--add-host-command', 'resources host add'],
  }));

  const rules = async (role = 'admin') => (await hub.api(role, 'GET', 'settings/rules')).body;

  journey('shows a new hub its first steps until they are done', async () => {
    const page = await stage.useNewPage({ firstSteps: true });
    const steps = page.getByRole('region', { name: 'First steps' });
    await hub.open('admin');
    await steps.waitFor();
    assert.deepEqual(await steps.getByRole('link').allTextContents(), [
      'Get notified',
      'Set up a heartbeat',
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

  journey('logs a change with its author, and undoes it', async () => {
    const { page } = stage;
    await hub.change('operator', 'rules', ['default', 'memory'], { raise: 70 });
    await hub.change('operator', 'rules', ['default', 'memory'], { raise: 75 });
    await hub.open('admin', '#/settings?tab=changes');
    const entry = (text) => page.getByRole('listitem').filter({ hasText: text });
    assert.match(await entry('70% to 75%').textContent(), /oscar/);
    await stage.isAccessible('changes');

    stage.expect(/status of 409/);
    await entry('all hosts to 70%').getByRole('button', { name: 'Undo' }).click();
    await entry('all hosts to 70%').getByText('changed this again').waitFor();
    await entry('70% to 75%').getByRole('button', { name: 'Undo' }).click();
    assert.match(await entry('75% to 70%').textContent(), /ada/);
    assert.equal((await rules()).page.default.memory.raise, 70);
    assert.equal(readFileSync(join(hub.dir, 'rules.toml'), 'utf8'), OWN);
  });

  journey('shows and downloads its files without secrets', async () => {
    const page = await stage.useNewPage({ width: 390 });
    await hub.change('admin', 'rules', ['reaction', 'phone'], PHONE);
    await hub.open('admin', '#/settings?tab=files');
    await page.locator('pre').getByText('[reaction.phone]').waitFor();
    await stage.isAccessible('files');
    assert.ok((await overflow(page)) <= 0);
    const download = page.waitForEvent('download');
    await page.getByRole('link', { name: 'Download: Thresholds, notifications and jobs' }).click();
    await (await download).saveAs(join(hub.dir, 'download'));
    const text = readFileSync(join(hub.dir, 'download'), 'utf8');
    assert.match(text, /type = "ntfy"/);
    assert.doesNotMatch(text, /a-secret-topic/);
  });
});
