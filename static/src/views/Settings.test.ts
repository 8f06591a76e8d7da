/**
 * These tests cover the settings view: its notices, testing notification channels, and adding a
 * host.
 */

import { describe, expect, it } from 'vitest';
import type {
  NewInstallCommand,
  InstallCommand,
  PartSettings,
  TrialResult,
} from '../lib/generated';
import type { Api } from '../testing/api';
import { button, click, dialog, field, names, one, open, screen, text } from '../testing/dashboard';
import { enrollmentOf, hostOf, HOUR_MS, LOGINS, NOW_MS, settingsOf } from '../testing/fixtures';

const openWithRules = (tab: string, rules: Partial<PartSettings>) =>
  open(`#/settings?tab=${tab}`, {
    login: LOGINS.admin,
    routes: (api) => {
      api.on('GET settings/rules', () => settingsOf(rules));
    },
  });

describe('the settings', () => {
  it.each<[string, Partial<PartSettings>]>([
    ['Editing is locked', { editing: 'locked' }],
    ['is not running on this server', { is_present: false }],
    ['Warning: Memory can never match', { warnings: ['Memory can never match'] }],
  ])('say “%s”', async (message, rules) => {
    await openWithRules('limits', rules);
    expect(text()).toContain(message);
  });

  it("test the channels of the administrator's file, change none, and run no program", async () => {
    const reaction = { journal: { type: 'log' }, script: { type: 'exec' } };
    const { api } = await openWithRules('notifications', { own: { reaction } });
    const row = (name: string) => one(`[data-notification=${name}]`);
    api.on<TrialResult>('POST settings/rules/trial', () => ({
      ok: true,
      text: 'it is in the log',
    }));
    await click(button('Test journal'));
    expect(api.sent('POST settings/rules/trial')).toEqual([{ name: 'journal', edits: [] }]);
    expect(text(row('journal'))).toContain('Test sent: it is in the log.');
    expect([names('button', row('journal')), names('button', row('script'))]).toEqual([
      ['Test journal'],
      [],
    ]);
  });
});

describe('adding a host', () => {
  const command = () => text(one('code', dialog()));

  /** Adds the routes of a hub that creates install commands, one at a time. */
  function makeCommands(api: Api) {
    let installCommand: InstallCommand | undefined;
    let revision = 1;
    const change = (next: InstallCommand) => {
      revision += 1;
      return (installCommand = next);
    };
    api.on('GET machines', ({ query }) =>
      query.after
        ? new Promise<never>(() => undefined)
        : enrollmentOf({ revision, ...(installCommand && { offer: installCommand }) }),
    );
    api.on<InstallCommand>('POST machines/offers', ({ body }) => {
      const lines = { systemd: 'curl', docker: 'curl', launchd: 'curl', powershell: 'irm' };
      const state = {
        by: 'ada',
        ends_ms: NOW_MS + HOUR_MS,
        stage: 'ready',
        is_relayed: false,
      } as const;
      return change({
        id: revision,
        asked: body as NewInstallCommand,
        address: 'hub',
        lines,
        ...state,
      });
    });
    api.on(
      'DELETE machines/offers/*',
      () => installCommand && change({ ...installCommand, stage: 'cancelled' }),
    );
  }

  it('sends log lines only if its checkbox is ticked', async () => {
    const { api } = await open('#/', { login: LOGINS.admin, routes: makeCommands });
    await click(button('Add host'));
    expect(text(dialog())).toContain('Waiting for the host');
    await click(screen.getByText('Options'));
    await click(field(/^Send the last log lines of failures/));
    await click(button('Get command'));
    expect(text(dialog())).toContain('Waiting for the host');
    const requests = api.sent('POST machines/offers') as NewInstallCommand[];
    expect(requests.map(({ failure_logs }) => failure_logs === true)).toEqual([false, true]);
    await click(button('Revoke command'));
    expect(names('button')).toContain('Get command');
  });

  it('offers the commands for a terminal where nothing serves the dashboard', async () => {
    const tracker = { state: 'outdated', version: '0.1.0' } as const;
    await open('#/settings?tab=machines&show=new', {
      login: LOGINS.admin,
      hosts: [hostOf('own', { info: { tracker } })],
      snapshot: { add_host_command: 'sudo resources host add' },
      routes: (api) => {
        api.on('GET machines', () => enrollmentOf({ is_served: false }));
      },
    });
    expect(text(dialog())).toContain('“resources hub serve” is not running');
    expect(command()).toBe('sudo resources host add');
    await click(button('Close'));
    await click(button('Upgrade trackers'));
    expect(text(dialog())).toContain('“resources hub serve” is not running');
    expect(command()).toBe('sudo resources host upgrade');
    await click(button('Close'));
    await click(button('Actions for own'));
    await click(button('Remove…'));
    expect(text(dialog())).toContain('reappears with its next sample');
    expect(command()).toBe('sudo resources host remove own');
  });
});
