/** These tests cover the settings that need no file: time zone, offline alert, end of a silence. */

import { expect, it, vi } from 'vitest';
import type { NewSilence, PartSettings } from '../lib/generated';
import { failure } from '../testing/api';
import { button, click, dialog, field, fill, open, submit, text, pass } from '../testing/dashboard';
import {
  alertOf,
  HOUR_MS,
  LOGINS,
  NOW_MS,
  PROBLEMS,
  settingsOf,
  OFFLINE_DEFAULTS,
} from '../testing/fixtures';

const CHANGES = 'POST settings/rules/changes';

const openWith = (hash: string, rules: Partial<PartSettings> = {}) =>
  open(hash, {
    login: LOGINS.admin,
    alerts: [alertOf('a', 'db-1', PROBLEMS.offline)],
    routes: (api) => {
      api.on('GET settings/rules', () => settingsOf(rules));
      api.on(CHANGES, () => ({ id: 2, warnings: [] }));
      api.on('POST silences', () => ({}));
    },
  });

it.each([
  [{}, [{ path: ['time_zone'], value: 'Asia/Tokyo' }]],
  [{ default: { quiet: [{ from: '22:00', to: '06:00' }] } }, []],
])('the first channel sets the time zone, unless that moves a schedule: %j', async (own, zone) => {
  const options = { ...new Intl.DateTimeFormat().resolvedOptions(), timeZone: 'Asia/Tokyo' };
  const spy = vi.spyOn(Intl.DateTimeFormat.prototype, 'resolvedOptions').mockReturnValue(options);
  const { api } = await openWith('#/settings?tab=notifications&show=new', { own });
  await fill(field('Topic URL'), 'https://ntfy.example/topic');
  await submit();
  spy.mockRestore();
  const [{ edits }] = api.sent(CHANGES) as [{ edits: { path: string[] }[] }];
  expect(edits.filter(({ path }) => path[0] === 'time_zone')).toEqual(zone);
});

it('the time zone can be changed later', async () => {
  const page = { time_zone: 'Asia/Tokyo' };
  const { api } = await openWith('#/settings?tab=notifications', { page });
  expect(field('Time zone').value).toBe('Asia/Tokyo');
  await fill(field('Time zone'), 'Europe/Berlin');
  await click(button('Save'));
  expect(api.sent(CHANGES)).toEqual([
    { seen: 1, edits: [{ path: ['time_zone'], value: 'Europe/Berlin' }] },
  ]);
});

it.each([
  ['https://hub.example', undefined, 'http://localhost/'],
  ['http://localhost', { hidden: true, hint: 'https://old.example' }, null],
])('links can point here, which is stored unless the hub is at %s', async (hint, stored, value) => {
  const rules = { own: { page_url: { hidden: true, hint } }, page: { page_url: stored } };
  const { api } = await openWith('#/settings?tab=notifications', rules);
  await click(button('Use http://localhost'));
  expect(api.sent(CHANGES)).toEqual([{ seen: 1, edits: [{ path: ['page_url'], value }] }]);
});

it('a heartbeat keeps its other keys when its URL is replaced', async () => {
  const page = { heartbeat: { url: { hidden: true, hint: 'https://a.example' }, every: '5m' } };
  const { api } = await openWith('#/settings?tab=notifications&show=heartbeat', { page });
  await fill(field('Heartbeat URL'), 'https://b.example/key');
  await submit();
  const value = { url: 'https://b.example/key', every: '5m' };
  expect(api.sent(CHANGES)).toEqual([{ seen: 1, edits: [{ path: ['heartbeat'], value }] }]);
});

it('a heartbeat of the rules file can only be tested', async () => {
  const own = { heartbeat: { url: { hidden: true, hint: 'https://a.example' } } };
  await openWith('#/settings?tab=notifications&show=heartbeat', { own });
  expect(text(dialog())).toContain('set in the rules file');
  expect(text(dialog())).not.toContain('Save');
});

it('an offline alert can be turned off from its row', async () => {
  const { api } = await openWith('#/alerts');
  await click(button(/^More actions/));
  await click(button(/^Edit offline alert/));
  await click(field('This host is often switched off'));
  await submit();
  expect(api.sent(CHANGES)).toEqual([
    { seen: 1, edits: [{ path: ['host', 'db-1', 'expected_offline'], value: true }] },
  ]);
});

it('after a conflict, only the changed delay is saved again', async () => {
  const { api } = await openWith('#/settings?tab=limits');
  await click(button('Edit: Offline alert: all hosts'));
  await fill(field('Alert after'), '5');
  await submit();
  expect(text(dialog())).toContain('such as 5m or 5s');
  await fill(field('Alert after'), '5m');
  const page = { default: { stopped: { hold: '9m' } } };
  api.on('GET settings/rules', () => settingsOf({ revision: 2, page }));
  const effective = { ...OFFLINE_DEFAULTS, shutdown_delay: '9m' };
  api.on('GET offline-alerts', () => ({
    all: { effective, inherited: OFFLINE_DEFAULTS },
    hosts: {},
  }));
  api.on(CHANGES, () => failure(409, 'somebody else has changed this'));
  await submit();
  await pass(1_500);
  expect(field('After a shutdown').value).toBe('9m');
  await submit();
  const edits = [{ path: ['default', 'silent', 'at_least'], value: '5m' }];
  expect(api.sent(CHANGES).at(-1)).toEqual({ seen: 2, edits });
});

it('a silence until morning ends at the next 07:00', async () => {
  const { api } = await openWith('#/alerts');
  await click(button(/^Silence/));
  await click(field('Until morning'));
  expect(text(dialog())).toMatch(/Ends tomorrow at 0?7:00/);
  await submit();
  const [{ for_ms }] = api.sent('POST silences') as [NewSilence];
  expect((Date.now() + for_ms - NOW_MS) / HOUR_MS).toBeCloseTo(19, 2);
  expect(text()).toMatch(/Silenced until .*7:00/);
});
