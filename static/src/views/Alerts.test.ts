/**
 * These tests cover the alerts view: the list and its filters, acknowledging, silences, and
 * resolved alerts.
 */

import { describe, expect, it } from 'vitest';
import type { AlertEntry, NewSilence } from '../lib/generated';
import { failure, type Api } from '../testing/api';
import {
  all,
  button,
  choose,
  click,
  dialog,
  field,
  fill,
  go,
  hash,
  link,
  names,
  one,
  open,
  pass,
  press,
  screen,
  submit,
  text,
  within,
} from '../testing/dashboard';
import {
  ALERTING,
  alertListOf,
  alertOf,
  HOSTS,
  HOUR_MS,
  MINUTE_MS,
  NOW_MS,
  PROBLEMS,
  resolved,
  silenceOf,
} from '../testing/fixtures';

const CPU = alertOf('cpu', 'web-1', PROBLEMS.cpu);

/** There are enough alerts here for the list to show its filters. */
const ALERTS = [
  CPU,
  alertOf('disk', 'db-1', PROBLEMS.disk),
  alertOf('offline', 'db-2', PROBLEMS.offline),
  alertOf('memory', 'cache-1', PROBLEMS.memory),
  alertOf('clock', 'db-3', PROBLEMS.clock),
  alertOf('cpu-2', 'web-2', PROBLEMS.cpu),
  ...['db-1', 'db-3', 'web-2', 'db-2', 'web-1'].map((host) =>
    alertOf(`memory-${host}`, host, PROBLEMS.memory),
  ),
  alertOf('clock-2', 'cache-1', PROBLEMS.clock),
].map((alert, i) => ({ ...alert, since_ms: alert.since_ms - i * MINUTE_MS }));

const row = (id: string) => one(`[data-alert="${id}"]`);
const listed = () => all('[data-alert]').map(({ dataset }) => dataset.alert);
const search = () => screen.getByRole('combobox', { name: 'Filter hosts' });
const changed = (id: string, more: Partial<AlertEntry>) =>
  ALERTS.map((alert) => (alert.id === id ? { ...alert, ...more } : alert));

function acceptActions(api: Api) {
  for (const route of ['silences', 'label-silences', 'alerts/*/acknowledgement']) {
    api.on(`POST ${route}`, () => (route === 'label-silences' ? { silences: [] } : {}));
  }
}

const openList = (query = '', alerts = ALERTS) =>
  open(`#/alerts${query}`, { alerts, routes: acceptActions });

describe('the list of active alerts', () => {
  it('and the title follow alerts that appear and disappear', async () => {
    const server = await openList();
    server.update({ alerts: [...ALERTS, alertOf('new', 'db-9', PROBLEMS.offline)] });
    await pass();
    expect(text(row('new'))).toMatch(/^Offline/);
    expect(text()).toContain('13 alerts, 13 open');
    expect(document.title).toMatch(/^\(13 alerts/);
    server.update({ alerts: ALERTS });
    await pass(2_000);
    expect(listed()).not.toContain('new');
    expect(document.title).toMatch(/^\(12 alerts/);
  });

  it('shows the current value', async () => {
    await openList();
    expect(text(row('cpu'))).toMatch(/CPU at 96% now 12% web-1/);
    expect(text(row('disk'))).toContain('fullest disk now 20%');
    await go('#/hosts/db-1');
    expect(text(row('disk'))).toMatch(/93% now 20% /);
  });

  it('marks a silenced alert beside its note, also on its host, until it ends', async () => {
    const acknowledged = { by: 'Grace', at_ms: NOW_MS, note: 'looking at it' };
    const silenced = { ...CPU, acknowledged, silenced_until_ms: NOW_MS + HOUR_MS };
    const server = await openList('', [silenced]);
    expect(text(one('.state', row('cpu')))).toMatch(/Silenced until .* · looking at it$/);
    await go('#/hosts/web-1');
    expect(text(row('cpu'))).toContain('Silenced until');
    server.api.on('GET alerts', () => alertListOf([resolved(silenced)]));
    server.update({ alerts: [] });
    await go('#/alerts?show=history');
    expect(text(row('cpu'))).toContain('Recovered');
    expect(text(row('cpu'))).not.toMatch(/Silenced|\bnow\b/);
  });

  it('names a problem in the terms of its subject, and shows what was resolved lately', async () => {
    const failed = (resource: string, summary: string, cause: string, more = {}) =>
      ({ kind: 'failed', level: 'HIGH', resource, text: { summary, cause, ...more } }) as const;
    const down = alertOf(
      'down',
      'resources.checks',
      failed('check:shop', 'Check is down', 'status 503', { predicate: 'is down' }),
    );
    const unit = alertOf(
      'unit',
      'web-1',
      failed('service:nginx.service', 'nginx.service failed', ''),
    );
    const server = await openList('', [down, unit]);
    expect(text(row('unit'))).toMatch(/^Critical/);
    expect(names('gridcell', row('down')).slice(1, 4)).toEqual([
      'Down',
      'shop is down status 503',
      'shop',
    ]);
    expect(names('combobox', one('main'))).toEqual([]);

    server.api.on('GET alerts', () => alertListOf([resolved(down)]));
    server.update({ alerts: [unit] });
    await pass(3_000);
    expect(text(one('[data-resolved=down]'))).toContain('Recovered');
    expect(names('link', one('[data-resolved=down]'))).toContain('shop is down');
    expect(text(one('main'))).not.toContain('resources.');
  });

  it('explains each empty tab, and is no all-clear without an observer', async () => {
    const server = await openList('', []);
    expect(text()).toMatch(/No active alerts An alert appears here when/);
    server.update({ alertsMessage: { alerting: { ...ALERTING, state: 'off' } } });
    await pass();
    expect(names('heading')).toContain('No alerts can be raised');
    await click(link('History'));
    expect(names('heading')).toContain('No resolved alerts');
    await click(link('Silences'));
    expect(names('heading')).toContain('Nothing is silenced');
    expect(document.title).toBe('(alerting is off) Resources');
  });

  it('is marked as incomplete while the server cannot store alerts', async () => {
    const status = { state: 'halted', reason: 'the disk is full', after_ms: NOW_MS } as const;
    const server = await open('#/alerts', { alerts: ALERTS, alertsMessage: { status } });
    expect(text(one('[data-link=alerts]'))).toContain('halted');
    expect(names('status')).toContainEqual(
      expect.stringMatching(
        /^Alerts cannot be stored: the disk is full\. Alerts after .+ are shown once they can be stored\.$/,
      ),
    );
    server.update({ alertsMessage: {} });
    await pass();
    expect(all('[data-link=alerts]')).toEqual([]);
    server.update({ alertsMessage: { status: { state: 'reading' } } });
    await pass();
    expect(names('heading')).toContain('Loading alerts…');
  });
});

describe('the filters of alerts', () => {
  it('select by type, resource, text and host, all of it in the address', async () => {
    await openList();
    await choose(field('Type'), 'Threshold crossed');
    expect(text()).toContain('9 of 12 alerts');
    await choose(field('Resource'), 'Memory');
    expect(text()).toContain('6 of 12 alerts');
    await fill(search(), 'label:role=cache');
    expect(hash()).toContain('q=label:role=cache');
    await open(hash(), { alerts: ALERTS });
    expect(listed()).toEqual(['memory']);

    await fill(search(), 'nothing like it');
    await click(button('Clear filters'));
    await choose(field('Sort'), 'By host');
    expect(listed()).toHaveLength(12);
    expect(text(all('[data-alert]')[0])).toContain('cache-1');

    await go('#/alerts?host=web-1');
    expect(listed()).toEqual(['cpu', 'memory-web-1']);
    await click(button(/^Remove the filter/));
    expect(listed()).toHaveLength(12);
  });

  it('go by the level of the alert, not that of its host', async () => {
    await openList('?q=level:high');
    expect(listed()).toEqual(['cpu', 'disk', 'cpu-2']);
    await fill(search(), 'level:medium label:role=cache');
    expect(listed()).toEqual(['memory']);
    await fill(search(), 'level:low');
    expect(text()).toContain('0 of 12 alerts');
  });
});

describe('alerts that are too many to be listed', () => {
  /** The server sends only the newest alerts, so these two are counted but not listed. */
  const OLD = [
    alertOf('old-offline', 'old-1', PROBLEMS.offline),
    alertOf('old-cpu', 'old-1', PROBLEMS.cpu),
  ];
  const openMany = (address: string) =>
    open(address, {
      hosts: [...HOSTS, ...HOSTS.slice(0, 1).map((one) => ({ ...one, host: 'old-1' }))],
      alerts: [...ALERTS, ...OLD],
      alertsMessage: { active: ALERTS },
      routes: acceptActions,
    });

  it('are counted at their hosts', async () => {
    await openMany('#/');
    expect(text(one('[data-host=old-1] .alerts'))).toBe('2 alerts');
  });

  it('are requested by host, and a text is compared only with the listed ones', async () => {
    const server = await openMany('#/hosts/old-1');
    expect(listed()).toHaveLength(2);
    await go('#/alerts?host=old-1');
    expect(text()).toContain('2 of 14 alerts');
    expect(text()).not.toContain('Only the newest');
    server.update({ alerts: [...ALERTS, ...OLD.slice(1)] });
    await pass(5_000);
    expect(listed()).toEqual(['old-cpu']);
    expect(text()).toContain('1 of 13 alerts');

    await go('#/alerts?q=old-1');
    expect(names('heading')).toContain('No matches among the newest alerts');
    expect(text()).toMatch(/newest 12/);
    await go('#/alerts?host=nobody');
    expect(names('heading')).toContain('No matching alerts');
  });

  it('are silenced with all that match', async () => {
    const { api } = await openMany('#/alerts?q=level:high');
    expect(text()).toContain('3 of 14 alerts');
    await click(button('More alert actions'));
    await click(button('Silence all…'));
    expect(text(dialog())).toContain('4 alerts of 4 hosts');
    await click(field('All alerts of these hosts'));
    await submit();
    const silences = api.sent('POST silences') as NewSilence[];
    expect(silences.map(({ host }) => host).sort()).toEqual(['db-1', 'old-1', 'web-1', 'web-2']);
    expect(silences.filter(({ kind, resource }) => kind ?? resource)).toEqual([]);
  });
});

describe('acknowledging', () => {
  const acknowledged = ({ requests }: Api) =>
    requests.flatMap(({ route }) => /^POST alerts\/(.+)\/acknowledgement$/.exec(route)?.[1] ?? []);

  it('shows why it failed, keeps what was typed, and tries again', async () => {
    const { api } = await openList();
    api.on('POST alerts/*/acknowledgement', () =>
      failure(503, 'the broker is away; try again when it is back'),
    );
    await click(button(/^Acknowledge/, row('cpu')));
    await fill(field('Your name'), 'Grace');
    await submit();
    expect(names('alert', dialog())).toEqual(['The broker is away; try again when it is back.']);
    expect(field('Your name').value).toBe('Grace');
    acceptActions(api);
    await submit();
    expect(api.sent('POST alerts/cpu/acknowledgement')).toEqual([{ by: 'Grace' }, { by: 'Grace' }]);
    expect(screen.queryByRole('dialog')).toBeNull();
  });

  it('chosen rows says which part failed, and retries only that', async () => {
    const { api } = await openList('?by=newest');
    const box = (id: string) => within(row(id)).getByRole('checkbox');
    await click(box('cpu'));
    await click(box('offline'), 'Shift');
    box('clock').focus();
    await press(' ');
    await click(button('Acknowledge 4…'));
    api.on('POST alerts/disk/acknowledgement', () => failure(503, 'the broker is away'));
    await fill(field('Your name'), 'Ada');
    await submit();
    expect(text(dialog())).toContain('3 of 4 done, 1 left. The broker is away.');
    acceptActions(api);
    await submit();
    expect(acknowledged(api)).toEqual(['cpu', 'disk', 'offline', 'clock', 'disk']);
    expect(names('button')).not.toContain('Clear selection');
  });

  it('all of a label leaves the notes of others', async () => {
    const byGrace = { acknowledged: { by: 'Grace', at_ms: NOW_MS, note: 'mine' } };
    const { api } = await openList('?q=label:role=cache', changed('memory', byGrace));
    expect(text()).toContain('2 of 12 alerts, 1 open');
    await click(button('More alert actions'));
    await click(button('Acknowledge all…'));
    await fill(field('Your name'), 'Ada');
    await submit();
    expect(acknowledged(api)).toEqual(['clock-2']);
  });
});

describe('silences', () => {
  it('are refused for an unknown host, with the nearest name', async () => {
    const { api } = await openList('?show=silences', [alertOf('gone', 'gone-1', PROBLEMS.offline)]);
    const add = async (target: string) => {
      await click(button('Add silence'));
      await fill(field('Find a host, label, check or group'), target);
      await submit();
    };
    await add('cahce-1');
    expect(text(dialog())).toContain('No host, label, check or group is called “cahce-1”.');
    expect(api.sent('POST silences')).toEqual([]);
    await click(field('cache-1'));
    await submit();
    await add('gone-1');
    await add('Monitoring hub');
    const hosts = (api.sent('POST silences') as NewSilence[]).map(({ host }) => host);
    expect(hosts).toEqual(['cache-1', 'gone-1', 'resources.pipeline']);
  });

  it('of a label are begun from an address, listed as one, and ended together', async () => {
    const server = await openList('?show=silences&label=role=db');
    await submit();
    expect(server.api.sent('POST label-silences')).toMatchObject([
      { label: 'role=db', for_ms: HOUR_MS },
    ]);
    expect(hash()).toBe('#/alerts?show=silences');

    const silences = ['db-1', 'db-2', 'db-3'].map((host) => silenceOf(host));
    server.api.on('DELETE silences/*', () => ({}));
    server.update({ silences });
    await pass();
    expect(text(one('[data-silence]'))).toContain('role=db, 3 hosts');
    await click(screen.getByText('Show each silence'));
    await click(button('End the silence of db-1'));
    server.update({ silences: silences.slice(1) });
    await pass();
    await click(button('End the silence of db-2 · db-3'));
    const ended = server.api.requests.filter(({ route }) => route.startsWith('DELETE'));
    expect(ended.map(({ route }) => route)).toEqual(
      silences.map(({ id }) => `DELETE silences/${id}`),
    );
  });

  it('of others come over the WebSocket, also for hosts without an alert', async () => {
    const server = await openList('?show=silences');
    expect(names('heading')).toContain('Nothing is silenced');
    server.update({ silences: [silenceOf('quiet-1', { by: 'Grace' })] });
    await pass();
    expect(text(one('[data-silence]'))).toMatch(/quiet-1.*by Grace/);
    expect(server.api.sent('GET silences')).toEqual([]);
  });

  it('say why one could not be ended, and try again', async () => {
    const server = await open('#/alerts?show=silences', { silences: [silenceOf('web-1')] });
    server.api.on('DELETE silences/*', () => failure(503, 'the broker is away'));
    await click(button(/^End the silence/));
    expect(text()).toContain('The broker is away.');
    server.api.on('DELETE silences/*', () => ({}));
    await click(button('Try again'));
    expect(server.api.sent('DELETE silences/of-web-1')).toHaveLength(2);
    expect(text()).not.toContain('The broker is away.');
  });
});

describe('past alerts', () => {
  const past = () => alertListOf(ALERTS.map(resolved));
  const historyIsOff = () => failure(503, 'history is off');
  const openPast = (handler: () => unknown) =>
    open('#/alerts?show=history', {
      routes: (api) => {
        api.on('GET alerts', handler);
      },
    });

  it('are not shown below the error of another request', async () => {
    const { api } = await openPast(past);
    expect(listed()).toHaveLength(12);
    api.on('GET alerts', historyIsOff);
    await fill(screen.getByRole('combobox', { name: 'Host' }), 'web-1');
    await press('{Tab}');
    expect(text()).toContain('History is off.');
    expect(listed()).toEqual([]);
  });

  it('can be requested again after an error', async () => {
    const { api } = await openPast(historyIsOff);
    // Wait until automatic retries are rare, so that only the click can cause the next request.
    await pass(20_000);
    expect(text()).toContain('History is off.');
    api.on('GET alerts', past);
    await click(button('Try again'));
    await pass();
    expect(listed()).toHaveLength(12);
  });
});

describe('an alert that somebody handles', () => {
  it('is quiet, is not counted, and can be unacknowledged', async () => {
    const { api } = await openList(
      '',
      changed('cpu', { acknowledged: { by: 'Ada', at_ms: NOW_MS } }),
    );
    expect([...listed().slice(0, 2), listed().at(-1)]).toEqual(['offline', 'disk', 'cpu']);
    expect(all('.badge.quiet').map((badge) => badge.closest('[data-alert]'))).toEqual([row('cpu')]);
    expect([text(link(/^Active/)), document.title]).toEqual(['Active 11', '(11 alerts) Resources']);
    api.on('DELETE alerts/*/acknowledgement', () => ({}));
    await click(button(/^Unacknowledge/));
    expect(api.sent('DELETE alerts/cpu/acknowledgement')).toHaveLength(1);
  });

  it('offers to end its silence', async () => {
    const { api } = await open('#/alerts', {
      alerts: [{ ...CPU, silenced_until_ms: NOW_MS + HOUR_MS }],
      silences: [silenceOf('web-1'), silenceOf('web-1', { id: 'other', resource: 'memory' })],
    });
    api.on('DELETE silences/*', () => ({}));
    await click(button(/^End silence/));
    await click(button(/^End the silence/, dialog()));
    expect(api.sent('DELETE silences/of-web-1')).toHaveLength(1);
    expect(screen.queryByRole('dialog')).toBeNull();
  });
});
