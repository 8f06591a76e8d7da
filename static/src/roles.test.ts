/**
 * These tests check which actions the dashboard offers to each role. The API's own tests check that
 * the server rejects the others.
 */

import { describe, expect, it } from 'vitest';
import { sampleCheck } from './lib/checks/fixtures';
import type { Check, Checks, HostRules, EffectiveThreshold } from './lib/generated';
import type { Api } from './testing/api';
import { button, click, dialog, go, names, one, open, screen, text } from './testing/dashboard';
import { LOGINS, NOW_MS, settingsOf } from './testing/fixtures';

const CHECK = sampleCheck([{}], { name: 'api' });

const TARGET = { metric: 'cpu', scope: { kind: 'host', host: 'web-2' } } as const;
const THRESHOLD: EffectiveThreshold = {
  target: TARGET,
  origin: TARGET,
  values: { raise: 98 },
  source: 'page',
  is_removable: true,
};

function routes(api: Api) {
  const rule = { name: 'cpu', text: 'raised from 99%', limit: { resource: 'cpu', from: 99 } };
  api.on<HostRules>('GET hosts/*/rules', () => ({
    rules: [rule],
    notifications: [],
    timestamp_ms: NOW_MS,
  }));
  api.on('GET settings/rules/thresholds', () => ({ thresholds: [THRESHOLD] }));
  api.on('GET settings/checks', () =>
    settingsOf({ page: { check: { api: { url: 'tcp://api:80' } } } }),
  );
  api.on('GET settings/hosts', () =>
    settingsOf({ page: { host: { 'web-1': { note: 'Rack 2' } } } }),
  );
  api.on<Checks>('GET checks', () => ({ checks: [CHECK] }));
  api.on<Check>('GET checks/api', () => CHECK);
  api.on('GET /status/status.json', () => ({ incidents: [] }));
}

/** Returns the names of the buttons that match `pattern`. */
const buttonsLike = (pattern: RegExp) => names('button').filter((name) => pattern.test(name));

describe.each(['link', 'viewer', 'operator', 'admin'] as const)('a visitor who is %s', (role) => {
  const isAdmin = role === 'admin';
  const mayOperate = isAdmin || role === 'operator';
  const openAs = (address: string) => open(address, { login: LOGINS[role], routes });
  const when = (condition: boolean, ...entries: string[]) => (condition ? entries : []);

  it('sees the role, and may add a silence under their name if that allows it', async () => {
    await openAs('#/alerts?show=silences');
    await click(button(`Signed in as ${LOGINS[role].name}`));
    expect(text()).toMatch(new RegExp(`${LOGINS[role].role}:`, 'i'));
    expect(buttonsLike(/^Sign out/)).toEqual([
      'Sign out',
      ...when(role !== 'link', 'Sign out everywhere'),
    ]);
    expect(buttonsLike(/^Add silence/)).toEqual(when(mayOperate, 'Add silence'));
    if (!mayOperate) return;
    await click(button('Add silence'));
    expect(text(dialog())).not.toContain('Your name');
  });

  it('is offered the actions on hosts and their thresholds that the role allows', async () => {
    await openAs('#/');
    expect(buttonsLike(/^Add host/)).toEqual(when(isAdmin, 'Add host'));
    await go('#/hosts/web-1');
    expect(text(screen.getByRole('note'))).toContain('Rack 2');
    await click(button('Actions for web-1'));
    expect(buttonsLike(/^(Silence|Pause|Edit|Change|Remove)/)).toEqual([
      ...when(mayOperate, 'Silence…', 'Pause alerts', 'Edit name, labels and note…'),
      ...when(isAdmin, 'Remove…'),
    ]);
    await click(button('Options for CPU'));
    expect(text(one('[data-chart=cpu]'))).toContain('Alert at 99%');
    expect(buttonsLike(/threshold/i).length > 0).toBe(mayOperate);

    await go('#/settings?tab=limits');
    expect(text()).toMatch(/A threshold for one host.*on web-2/);
    expect(buttonsLike(/^(Add (thr|lev)|Edit:|Remove:)/).length > 0).toBe(mayOperate);
  });

  it('is offered the actions on checks that the role allows', async () => {
    await openAs('#/checks');
    expect(text(one('[data-check=api]'))).toContain('Up');
    expect(buttonsLike(/^Add check/)).toEqual(when(isAdmin, 'Add check'));
    await go('#/checks/api');
    await click(button('Actions for api'));
    expect(buttonsLike(/^(Edit…|Pause|Remove)$/)).toEqual(
      when(isAdmin, 'Edit…', 'Pause', 'Remove'),
    );
  });

  it('has the sections of the settings that the role allows, whatever the address names', async () => {
    await openAs('#/settings?tab=status');
    expect(names('link', screen.getByRole('navigation', { name: 'Settings sections' }))).toEqual([
      ...when(isAdmin, 'Notifications'),
      'Thresholds',
      ...when(mayOperate, 'Hosts'),
      ...when(mayOperate, 'Status page'),
      ...when(isAdmin, 'Users'),
      ...when(role !== 'link', 'Account'),
      ...when(mayOperate, 'Change log', 'Files'),
    ]);
    expect(buttonsLike(/^Publish/)).toEqual(when(isAdmin, 'Publish'));
    if (isAdmin) return;
    for (const tab of ['people', 'notifications', ...when(role === 'link', 'account')]) {
      await go(`#/settings?tab=${tab}&show=new`);
      expect(text()).toContain('A threshold for one host');
      expect(text()).not.toMatch(/Add user|Add channel|2FA/);
    }
  });
});
