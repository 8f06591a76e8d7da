/**
 * These tests cover the page of one alert: its links, its actions for each role, and missing
 * alerts.
 */

import { describe, expect, it } from 'vitest';
import type { AlertEntry, AlertReport } from '../lib/generated';
import { failure, type Api } from '../testing/api';
import { all, click, link, names, one, open, text } from '../testing/dashboard';
import {
  alertListOf,
  alertOf,
  HOUR_MS,
  LOGINS,
  NOW_MS,
  PROBLEMS,
  resolved,
} from '../testing/fixtures';

const MEMORY = alertOf('a', 'web-1', { ...PROBLEMS.memory, since_ms: NOW_MS - HOUR_MS });

const routesFor = (alert: AlertEntry) => (api: Api) => {
  api.on('GET alerts', () => alertListOf([alert]));
  api.on<AlertReport>('GET alerts/a', () => ({ alert, episodes: [], deliveries: [] }));
};

describe('the view of an alert', () => {
  it.each([
    ['active', '#/alerts', MEMORY],
    ['past', '#/alerts?show=history', resolved(MEMORY)],
  ])(
    'opens from the title of an %s alert, and leads to the charts of its time',
    async (_, list, alert) => {
      await open(list, { alerts: alert === MEMORY ? [alert] : [], routes: routesFor(alert) });
      await click(link('Memory at 84%', one('[data-alert=a]')));
      const [path, search] = link('All charts at that time').getAttribute('href')?.split('?') ?? [];
      const { from, to, at, resource } = Object.fromEntries(new URLSearchParams(search));
      expect([path, Number(at), resource]).toEqual(['#/hosts/web-1', alert.since_ms, 'memory']);
      expect(Number(from)).toBeLessThan(alert.since_ms);
      expect(Number(to)).toBeGreaterThan(alert.since_ms);
    },
  );

  it.each([
    ['viewer', false],
    ['link', false],
    ['operator', true],
  ] as const)('has actions for a %s: %s', async (role, hasActions) => {
    await open('#/alerts/a', { alerts: [MEMORY], login: LOGINS[role], routes: routesFor(MEMORY) });
    expect(names('heading')).toContain('Memory at 84%');
    expect(all('article header button').length > 0).toBe(hasActions);
  });

  it('shows an alert of the hub, and no recovery where a warning remains', async () => {
    const failing = alertOf('a', 'resources.pipeline', {
      kind: 'failed',
      resource: 'notification:chat',
    });
    await open('#/alerts/a', { routes: routesFor({ ...resolved(failing), reason: 'improved' }) });
    expect(text(one('article dl [role=status]'))).toContain('Reduced to a warning');
    expect(text()).toContain('No other alert started in this range.');
  });

  it('says that an alert does not exist', async () => {
    await open('#/alerts/none', {
      routes: (api) => {
        api.on('GET alerts/none', () => failure(404, 'there is no such alert'));
      },
    });
    expect(names('heading')).toContain('This alert does not exist');
  });
});
