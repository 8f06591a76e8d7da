/**
 * These tests cover the views of the whole fleet (the host table, the map and the wall display),
 * and their search and navigation.
 */

import { describe, expect, it } from 'vitest';
import type { AlertReport, FleetItems } from '../lib/generated';
import { failure } from '../testing/api';
import {
  all,
  button,
  click,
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
  text,
  within,
} from '../testing/dashboard';
import {
  ALERTING,
  alertOf,
  hostOf,
  MINUTE_MS,
  NOW_MS,
  PROBLEMS,
  silenceOf,
} from '../testing/fixtures';

const FLEET = {
  hosts: [
    hostOf('web-1', { cpu: 95, memory: 10, labels: { role: 'web', place: 'ams' } }),
    hostOf('web-2', { memory: 40, labels: { role: 'web', place: 'fra' } }),
    hostOf('web-10', { memory: 30 }),
    hostOf('db-1', { memory: 60, disk: 97, info: { causes: ['disk:/'] } }),
    hostOf('db-2', { memory: 50 }),
    hostOf('cache-1', { memory: 20 }),
  ],
  alerts: [alertOf('clock', 'cache-1', PROBLEMS.clock)],
};

const openFleet = (address = '#/') => open(address, FLEET);
const row = (host: string) => one(`[data-host="${host}"]`);
const navigation = () => screen.getByRole('navigation', { name: 'Main' });
const listed = () => all('[data-host]').map(({ dataset }) => dataset.host);
const search = () => screen.getByRole('combobox', { name: 'Filter hosts' });
const columns = () => all('[data-column]').map(({ dataset }) => dataset.column);
const sortColumn = () => one('[data-column][data-order]').dataset.column;
const sortBy = (column: string) => click(one(`[data-column=${column}] button`));
const mapSize = () => Number(one('[aria-setsize]').getAttribute('aria-setsize'));

async function toggleColumn(name: RegExp) {
  await click(button('Table options'));
  await click(screen.getByRole('checkbox', { name }));
  await click(button('Table options'));
}

describe('the table', () => {
  it('sorts by any column and keeps the order in the address', async () => {
    const byName = ['cache-1', 'db-1', 'db-2', 'web-1', 'web-2', 'web-10'];
    await openFleet();
    await sortBy('name');
    expect(listed()).toEqual(byName);
    await sortBy('name');
    expect(listed()).toEqual(byName.toReversed());
    expect(hash()).toContain('sort=name');
    await sortBy('memory');
    await openFleet(hash());
    expect(listed()).toEqual(['db-1', 'db-2', 'web-2', 'web-10', 'cache-1', 'web-1']);
  });

  it('has the chosen columns, also after a reload', async () => {
    await openFleet();
    expect(columns()).toContain('chart');
    expect(columns()).not.toContain('swap');
    await toggleColumn(/^Recent CPU/);
    await toggleColumn(/^Swap/);
    expect(hash()).toMatch(/columns=.*swap/);
    await openFleet(hash());
    expect(columns()).toContain('swap');
    expect(columns()).not.toContain('chart');
  });

  it('remembers order, columns and theme, unless the address names them', async () => {
    const state = () => [
      sortColumn(),
      columns().includes('chart'),
      document.documentElement.dataset.theme,
    ];
    await openFleet();
    await sortBy('disk');
    await toggleColumn(/^Recent CPU/);
    await click(button('More views'));
    await click(button('Switch to the dark theme'));

    await openFleet('#/?sort=name&columns=name,chart&theme=light');
    expect(state()).toEqual(['name', true, 'light']);
    await openFleet();
    expect(state()).toEqual(['disk', false, 'dark']);
    await click(button('More views'));
    expect(names('button')).toContain('Switch to the light theme');
  });

  it('says what is wrong with a host, and has filters only for the statuses that occur', async () => {
    await openFleet();
    expect(text(row('cache-1'))).toMatch(/Warning.*The clock is wrong/);
    const filters = screen.getByRole('group', { name: 'Filter by status' });
    expect(text(filters)).toMatch(/^All 6 ?Warning 1 ?OK 5$/);
  });

  it('counts critical hosts above it, and filters by the count', async () => {
    const alerts = [alertOf('a', 'web-1', PROBLEMS.cpu), alertOf('b', 'db-2', PROBLEMS.disk)];
    await open('#/?sort=name', { hosts: FLEET.hosts, alerts });
    await click(button(/^Critical\s*2$/));
    expect(hash()).toContain('state:critical');
    expect(listed()).toEqual(['db-2', 'web-1']);
    await click(button(/^Critical/));
    expect(listed()).toHaveLength(6);
  });
});

describe('the search', () => {
  it('filters by typed text, names what it cannot read, and shows all again', async () => {
    await openFleet();
    await press('/"web-2" cpu>=0');
    expect(text()).toContain('1 of 6 hosts');
    await openFleet(hash());
    expect(listed()).toEqual(['web-2']);
    await fill(search(), 'cpu>eighty');
    await pass(2_000);
    expect(names('alert').join()).toContain('needs a number');
    await fill(search(), 'no-such-host');
    expect(names('heading')).toContain('No host matches');
    await click(button('Show all hosts'));
    expect(listed()).toHaveLength(6);
  });

  it('understands what people type, or says what to write', async () => {
    await openFleet('#/?sort=name');
    for (const [typed, hosts] of [
      ['db', ['db-1', 'db-2']],
      ['web-?', ['web-1', 'web-2']],
      ['role:db', ['db-1', 'db-2']],
      ['db-1,web-2', ['db-1', 'web-2']],
      ['web cpu > 80', ['web-1']],
    ] as const) {
      await fill(search(), typed);
      expect(listed(), typed).toEqual(hosts);
    }
    for (const [typed, advice] of [
      ['rol:db', 'Unknown field “rol”. Use place, role, level, state or has:alerts.'],
      ['place:rome', 'No host has “place:rome”. Hosts have ams, fra.'],
    ] as const) {
      await fill(search(), typed);
      await pass(2_000);
      expect(names('alert').join()).toContain(advice);
    }
  });

  it('suggests a negated term, and leaves its hosts out', async () => {
    await openFleet();
    await press('/!web -state:of');
    await click(screen.getByRole('option', { name: /^-state:offline/ }));
    expect(listed().sort()).toEqual(['cache-1', 'db-1', 'db-2']);
    expect(text()).toContain('3 of 6 hosts');
  });

  it('opens the first result with Enter, in the table and on the map', async () => {
    await openFleet('#/?sort=name&order=descending');
    await press('/role:db{Enter}');
    expect(hash()).toBe('#/hosts/db-2');
    await openFleet('#/map');
    await press('/role:web{Enter}');
    expect(hash()).toBe('#/hosts/web-1');
  });

  it('offers to compare and to silence one label', async () => {
    await openFleet('#/?q=role:DB');
    expect(link('Compare').getAttribute('href')).toBe('#/compare?label=role=db');
    const silence = link('Silence').getAttribute('href')?.split(/[?&]/);
    expect(silence?.sort()).toEqual(['#/alerts', 'label=role=db', 'show=silences']);
    await fill(search(), 'role:web place:ams');
    expect(names('link')).not.toContain('Silence');
  });

  it('finds the hosts that have alerts', async () => {
    await openFleet('#/?q=has:alerts');
    expect(listed()).toEqual(['cache-1']);
    await go('#/map?q=has:alerts');
    expect(mapSize()).toBe(1);
  });

  it('finds a container by its name, but only if no host matches', async () => {
    const { api } = await openFleet('#/?sort=name');
    const none = {
      server_time_ms: 0,
      total: 0,
      items: [],
      groups: [],
      kinds: [],
      unknown_lists: [],
    };
    api.on<FleetItems>('GET items', () => ({ ...none, hosts: ['web-2'] }));
    for (const [typed, hosts, count] of [
      ['db', ['db-1', 'db-2'], '2 of 6 hosts'],
      ['postgres', ['web-2'], '1 of 6 hosts, by container name'],
    ] as const) {
      await fill(search(), typed);
      await pass(2_000);
      expect([listed(), text(one('.listed'))]).toEqual([hosts, count]);
    }
    expect(api.requests.filter(({ query }) => query.name)).toMatchObject([
      { query: { kind: 'container', name: 'postgres' } },
    ]);
    await go('#/map?q=postgres');
    expect(mapSize()).toBe(1);
  });

  it('has its count read aloud after typing, and not with every sample', async () => {
    await openFleet('#/?q=cpu>1');
    await pass(5_000);
    expect(one('.listed').getAttribute('aria-live')).toBe('off');
    await fill(search(), 'cpu>2');
    expect(one('.listed').getAttribute('aria-live')).toBe('polite');
    await pass(5_000);
    expect(one('.listed').getAttribute('aria-live')).toBe('off');
  });
});

describe('every view of the fleet', () => {
  it('shows and finds a host by its display name, and keeps its name in the address', async () => {
    const hosts = [...FLEET.hosts, hostOf('nas', { info: { display_name: 'Büro NAS' } })];
    await open('#/wall?q=büro', { hosts });
    expect(names('heading')).toContain('Büro NAS');
    await go('#/compare?hosts=nas');
    expect(names('link')).toContain('Büro NAS');
    await go('#/?q=büro');
    await click(link('Büro NAS'));
    expect(hash()).toBe('#/hosts/nas');
    expect(document.title).toMatch(/Büro NAS · Resources$/);
  });

  it('shows the usage of a busy fleet without alerts, and nothing in red or amber', async () => {
    const hosts = [12, 75, 99].map((cpu) => hostOf(`web-${cpu}`, { cpu, memory: cpu, disk: cpu }));
    for (const view of ['#/', '#/wall']) {
      await open(view, { hosts });
      const usage = all('[data-host][data-status=ok] .usage').map((level) => text(level));
      expect([...new Set(usage)], view).toEqual(['Low', 'Medium', 'High']);
      expect(all('[data-tone=bad], [data-tone=warning], [data-alert-level]'), view).toEqual([]);
      expect(all('[data-count=critical], [data-count=warning]'), view).toEqual([]);
      expect(document.title).toBe('Resources');
    }
  });

  it('names the alert of a host', async () => {
    await open('#/', { alerts: [alertOf('cpu', 'web-1', PROBLEMS.cpu)] });
    expect(text(row('web-1'))).toMatch(/Critical.*CPU at 96%/);
    expect(text(one('[data-cell=cpu] .figure[data-alert-level=HIGH]'))).toBe('12.0%');
    await go('#/map?selected=web-1');
    expect(names('option', screen.getByRole('listbox', { name: 'Map of hosts' }))).toEqual([
      expect.stringMatching(/CPU at 96%.*1 alert/),
    ]);
  });

  it('counts the alerts of a host in the table if some of them are not named', async () => {
    const problems = [PROBLEMS.cpu, PROBLEMS.memory, PROBLEMS.disk, PROBLEMS.clock];
    const alerts = problems.map((problem, i) => alertOf(`a${i}`, 'web-1', problem));
    const server = await open('#/', { alerts });
    expect(within(row('web-1')).getByText('4 alerts').title).toContain('The clock is wrong');
    server.update({ alerts: alerts.slice(1) });
    await pass();
    expect(text(row('web-1'))).not.toContain('alerts');
  });

  it('says that a host is silenced, also without an alert', async () => {
    const { api } = await open('#/', {
      alerts: [alertOf('offline', 'db-1', PROBLEMS.offline)],
      silences: [silenceOf('web-1', { reason: 'new rack' }), silenceOf('db-1', { kind: 'silent' })],
    });
    for (const view of ['#/', '#/wall']) {
      await go(view);
      expect([row('web-1').dataset.status, row('db-1').dataset.status]).toEqual(['ok', 'offline']);
      expect(within(row('web-1')).queryByText('silenced'), view).not.toBeNull();
      expect(within(row('db-1')).queryByText('partly silenced'), view).not.toBeNull();
    }
    await go('#/map?selected=db-1');
    expect(one('[aria-setsize]').getAttribute('aria-label')).toMatch(/Offline, .*partly silenced/);

    await go('#/hosts/web-1');
    expect(text(screen.getByRole('list', { name: 'Active silences' }))).toContain('new rack');
    api.on('DELETE silences/*', () => ({}));
    await click(button(/^End the silence/));
    expect(api.sent('DELETE silences/of-web-1')).toHaveLength(1);
  });
});

describe('the navigation', () => {
  it('marks the section of a host and of an alert, and counts open alerts', async () => {
    const current = () => text(one('[aria-current]', navigation()));
    const { api } = await openFleet('#/hosts/web-1');
    api.on<AlertReport>('GET alerts/clock', () => failure(503, 'history is off'));
    expect(current()).toMatch(/^Hosts/);
    await click(link(/^Alerts\s*1\s*open$/));
    await click(link('The clock is wrong'));
    expect(all('[data-view=alert]')).toHaveLength(1);
    expect(current()).toMatch(/^Alerts/);
  });

  it('counts each problem once, in amber if all open alerts are warnings', async () => {
    const counts = () =>
      all('[data-tone]', navigation()).map((count) => [text(count), count.dataset.tone]);
    const offline = alertOf('offline', 'db-1', PROBLEMS.offline);
    const checks = { revision: 1, up: 0, down: 1, unknown: 0 };
    const server = await open('#/', { alerts: [...FLEET.alerts, offline], snapshot: { checks } });
    expect([counts(), document.title]).toEqual([[['2', 'bad']], '(2 alerts) Resources']);
    const acknowledged = { ...offline, acknowledged: { by: 'Ada', at_ms: 0 } };
    server.update({ alerts: [...FLEET.alerts, acknowledged] });
    await pass();
    expect([counts(), document.title]).toEqual([[['1', 'warning']], '(1 alert) Resources']);
  });
});

describe('the map', () => {
  it('has each host in words, with its status and usage', async () => {
    await openFleet('#/map?selected=web-1');
    expect(one('[aria-setsize]').getAttribute('aria-label')).toMatch(
      /^web-1, OK, Usage High, CPU 95\.0%, Memory 10\.0%, .*Age /,
    );
  });

  it('shows the hosts that match the filter, and says when none does', async () => {
    await openFleet('#/map?q=label:role=web');
    expect(mapSize()).toBe(3);
    await fill(search(), 'no-such-host');
    expect(names('heading')).toContain('No host matches');
    await click(button('Show all hosts'));
    expect(mapSize()).toBe(6);
    await go('#/map?group=label:role');
    expect(all('.frame .heading').map((group) => text(group))).toContainEqual(
      expect.stringMatching(/^web 3 hosts/),
    );
  });
});

describe('the wall display', () => {
  it('shows the alerts of matching hosts that are not in the fleet', async () => {
    const missing = { kind: 'missing', resource: 'event:backup.done' } as const;
    await open('#/wall?q=web-*', {
      alerts: ['web-0', 'db-0'].map((host) => alertOf(host, host, missing)),
    });
    expect(text()).toContain('1 open alert');
    expect(text(one('[data-alert]'))).toContain('web-0');
  });
});

describe('a bar beyond its threshold', () => {
  const hostsAt = (cpu: number) =>
    ['web-1', 'web-2'].map((name) => hostOf(name, { cpu, info: { thresholds: [90, null, 95] } }));
  const pending = [{ host: 'web-1', resource: 'cpu', due_ms: NOW_MS + 4.5 * MINUTE_MS }];
  const state = { hosts: hostsAt(96), alertsMessage: { alerting: { ...ALERTING, pending } } };

  it('is amber while the hold time runs, and its host says until when', async () => {
    const { api } = await open('#/', state);
    expect(all('[data-host=web-1] .track i').map(({ style }) => style.left)).toEqual([
      '90%',
      '95%',
    ]);
    expect(all('.pending')).toEqual([one('[data-host=web-1] [data-cell=cpu] .fill')]);
    const rules = [{ name: 'cpu', text: '', limit: { resource: 'cpu', from: 90 } }];
    api.on('GET hosts/*/rules', () => ({ rules, notifications: [], timestamp_ms: NOW_MS }));
    await go('#/hosts/web-1');
    expect(text()).toContain(
      'CPU has crossed its threshold. If that lasts, an alert follows in 4 min, at 12:04.',
    );
  });

  it('is quiet once its alert is silenced or acknowledged', async () => {
    const acknowledged = { by: 'Ada', at_ms: NOW_MS };
    for (const change of [
      { silences: [silenceOf('web-1', { resource: 'cpu', kind: 'level' })] },
      { alerts: [{ ...alertOf('cpu', 'web-1', PROBLEMS.cpu), acknowledged }] },
    ]) {
      await open('#/', { ...state, ...change });
      expect(all('.pending, [data-alert-level], .badge[data-tone=bad]:not(.quiet)')).toEqual([]);
    }
    expect(text(row('web-1'))).toMatch(/Critical.*acknowledged/);
  });
});
