/**
 * These tests cover the settings view: its notices, testing notification channels, and adding a
 * host.
 */

import { describe, expect, it } from 'vitest';
import BACKUP_GUIDE from '../../../docs/backup.md?raw';
import type {
  EnrolledHosts,
  NewInstallCommand,
  InstallCommand,
  PartSettings,
  TrialResult,
} from '../lib/generated';
import type { Api } from '../testing/api';
import {
  all,
  button,
  click,
  dialog,
  field,
  fill,
  link,
  names,
  one,
  open,
  screen,
  submit,
  text,
  within,
} from '../testing/dashboard';
import {
  alertOf,
  ALERTING,
  enrollmentOf,
  hostOf,
  HOUR_MS,
  LOGINS,
  NOW_MS,
  PROBLEMS,
  settingsOf,
} from '../testing/fixtures';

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
  function makeCommands(api: Api, hub: Partial<EnrolledHosts> = {}) {
    let installCommand: InstallCommand | undefined;
    let revision = 1;
    const change = (next: InstallCommand) => {
      revision += 1;
      return (installCommand = next);
    };
    api.on('GET machines', ({ query }) =>
      query.after
        ? new Promise<never>(() => undefined)
        : enrollmentOf({ ...hub, revision, ...(installCommand && { offer: installCommand }) }),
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

  it.each([
    [[], ['Linux', 'Docker', 'macOS', 'Windows'], undefined],
    [['windows'], ['Linux', 'Docker', 'macOS'], 'This hub has no tracker for Windows.'],
    [['macos', 'windows'], ['Linux', 'Docker'], 'This hub has no tracker for macOS or Windows.'],
  ])(
    'offers only the systems that the hub serves, without %j',
    async (missing_systems, offered, note) => {
      await open('#/settings?tab=machines&show=new', {
        login: LOGINS.admin,
        routes: (api) => {
          makeCommands(api, { missing_systems });
        },
      });
      expect(names('button', one('.segmented', dialog()))).toEqual(offered);
      expect(/This hub has no tracker.*?\./.exec(text(dialog()))?.[0]).toBe(note);
      expect(document.activeElement).toBe(button('Copy'));
    },
  );

  it('shows how to move into a hub, with the commands of the manual, if there is no broker', async () => {
    await open('#/settings?tab=machines&show=new', {
      login: { ...LOGINS.admin, lacks: ['broker'] },
      snapshot: { add_host_command: '' },
      routes: (api) => {
        api.on('GET machines', () => enrollmentOf({ is_served: false }));
      },
    });
    const lines = all('code', dialog()).flatMap((code) => code.textContent.split('\n'));
    expect(lines).toContain('make backup');
    expect(lines).toContain('sudo resources restore data/backup.tar.gz');
    const undocumented = lines.filter((line) => !BACKUP_GUIDE.includes(`$ ${line}\n`));
    expect(undocumented).toEqual(['./open-hub.sh ADDRESS']);
    expect(link(/^Manual/, dialog()).getAttribute('href')).toContain('move-from-make-run');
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

describe('the first admin', () => {
  const LOG = 'docker compose logs resources-web';

  function createAdmin(api: Api) {
    api.on('GET first-admin', () => ({ state: 'possible', command: LOG }));
    api.on('POST first-admin', () => ({}));
    api.on('POST session', () => (api.login = LOGINS.admin));
    api.on('GET people', () => ({ editing: 'on', accounts: [] }));
    api.on('GET machines', () => enrollmentOf({ is_served: false }));
  }

  async function fillIn() {
    await fill(field('Setup code'), '1234');
    await fill(field('Name'), 'ada');
    await fill(field('Password'), 'long enough');
    await fill(field('Confirm password'), 'long enough');
    await click(button('Create and sign in'));
  }

  const GOALS = [
    ['Get notified', /channel/],
    ['Set up a heartbeat', /heartbeat/i],
    ['Add a host', /Add host/],
    ['Add a user', /user/],
  ] as const;
  const options = {
    hosts: [hostOf('own')],
    hasFirstSteps: true,
    routes: createAdmin,
    alertsMessage: { alerting: { ...ALERTING, targets: [] } },
  };

  it.each(GOALS)('is created on the way to the first step “%s”', async (step, goal) => {
    await open('#/', options);
    await click(link(step));
    await fillIn();
    expect(names('heading', dialog())[0]).toMatch(goal);
  });

  it.each(GOALS)('is created before “%s” if sign-in is required', async (step, goal) => {
    const login = { ...LOGINS.nobody, state: 'no_users' } as const;
    await open('#/', { ...options, login });
    await fillIn();
    await click(link(step));
    expect(names('heading', dialog())[0]).toMatch(goal);
  });

  const refused = { ...options, login: LOGINS.local };

  async function createInDialog() {
    const form = screen.getByRole('dialog', { name: 'Create the first admin' });
    const inForm = (label: string) => within(form).getByLabelText(label);
    await fill(inForm('Setup code'), '1234');
    await fill(inForm('Name'), 'ada');
    await fill(inForm('Password'), 'long enough');
    await fill(inForm('Confirm password'), 'long enough');
    await click(button('Create and continue'));
  }

  it('is asked for by the first change, which keeps its input and then goes on', async () => {
    const offline = alertOf('a', 'own', PROBLEMS.offline);
    const { api } = await open('#/alerts', { ...refused, alerts: [offline] });
    api.on('POST alerts/*/acknowledgement', () => ({}));
    await click(button(/^Acknowledge/));
    await fill(field('Your name'), 'Ada');
    await fill(field(/^Note/), 'on it');
    await submit();
    await click(button('Cancel', screen.getByRole('dialog', { name: 'Create the first admin' })));
    expect(text(dialog())).toContain('This needs the first admin.');
    expect(field(/^Note/).value).toBe('on it');

    await submit();
    await createInDialog();
    const sent = api.requests.filter(({ route }) => route.endsWith('/acknowledgement'));
    expect(sent.map(({ body }) => body)).toMatchObject(Array(3).fill({ note: 'on it' }));
    expect(screen.queryByRole('dialog')).toBeNull();
    expect(names('button')).toContain('Signed in as ada');
  });

  it.each(['Add check', 'Add job'])('is asked for by “%s”, whose form then opens', async (add) => {
    await open('#/checks', refused);
    await click(button(add));
    await createInDialog();
    expect(names('heading', dialog())[0]).toBe(add);
  });

  it('is created on the way from the dialog that adds a host', async () => {
    await open('#/settings?tab=machines', options);
    await click(button('Add host'));
    await click(link('Create the first admin', dialog()));
    await fillIn();
    expect(names('heading', dialog())).toEqual(['Add host']);
  });

  it.each([
    [{ state: 'possible', command: LOG }, [LOG]],
    [{ state: 'possible' }, []],
    [{ state: 'locked', command: 'sudo resources user add' }, ['sudo resources user add']],
  ])('has only the command of this hub: %j', async (response, commands) => {
    await open('#/settings?tab=people', {
      routes: (api) => {
        api.on('GET first-admin', () => response);
      },
    });
    expect(all('code').map((code) => text(code))).toEqual(commands);
  });
});
