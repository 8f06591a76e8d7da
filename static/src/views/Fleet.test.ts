/**
 * These tests cover the views of the whole fleet (the host table, the map and the wall display),
 * and their search and navigation.
 */

import { describe, expect, it } from 'vitest';
import type { AlertReport } from '../lib/generated';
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
import { alertOf, hostOf, PROBLEMS, silenceOf } from '../testing/fixtures';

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
      columns().includes('load'),
      document.documentElement.dataset.theme,
    ];
    await openFleet();
    await sortBy('disk');
    await toggleColumn(/^Load/);
    await click(button('More views'));
    await click(button('Switch to the dark theme'));

    await openFleet('#/?sort=name&columns=name,load&theme=light');
    expect(state()).toEqual(['name', true, 'light']);
    await openFleet();
    expect(state()).toEqual(['disk', false, 'dark']);
    await click(button('More views'));
    expect(names('button')).toContain('Switch to the light theme');
  });

  it('says what is wrong with a host, and has filters only for the states that occur', async () => {
    await openFleet();
    expect(text(row('db-1'))).toContain('Disk / at 97%');
    expect(text(row('cache-1'))).toContain('Warning');
    const filters = names('button', screen.getByRole('group', { name: 'Filter by status' }));
    expect(filters.join()).toContain('High');
    expect(filters.join()).not.toContain('Offline');
  });

  it('counts hosts at HIGH above it and in the title, and filters by the count', async () => {
    await open('#/?sort=name', { hosts: FLEET.hosts });
    expect(text(one('[data-count=HIGH]'))).toBe('2');
    expect(document.title).toMatch(/^\(2 high\)/);
    await click(one('button[data-level=HIGH]'));
    expect([hash(), listed()]).toEqual([expect.stringContaining('level:high'), ['db-1', 'web-1']]);
    await click(one('button[data-level=HIGH]'));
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
    await press('/!web -state:o');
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
    await openFleet();
    await click(button(/^Has alerts\s*1$/));
    expect(listed()).toEqual(['cache-1']);
    await go('#/map?q=has:alerts');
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

  it('names the alert of a host', async () => {
    await open('#/', { alerts: [alertOf('cpu', 'web-1', PROBLEMS.cpu)] });
    expect(within(row('web-1')).getByText('1 alert').title).toContain('CPU at 96%');
    await go('#/map?selected=web-1');
    expect(names('option', screen.getByRole('listbox', { name: 'Map of hosts' }))).toEqual([
      expect.stringMatching(/CPU at 96%.*1 alert/),
    ]);
  });

  it('says that a host is silenced, also without an alert', async () => {
    const { api } = await open('#/', {
      alerts: [alertOf('offline', 'db-1', PROBLEMS.offline)],
      silences: [silenceOf('web-1', { reason: 'new rack' }), silenceOf('db-1', { kind: 'silent' })],
    });
    for (const [view, state] of [
      ['#/', 'level'],
      ['#/wall', 'state'],
    ] as const) {
      await go(view);
      expect([row('web-1').dataset[state], row('db-1').dataset[state]]).toEqual(['LOW', 'OFFLINE']);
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
    const current = () =>
      text(one('[aria-current]', screen.getByRole('navigation', { name: 'Main' })));
    const { api } = await openFleet('#/hosts/web-1');
    api.on<AlertReport>('GET alerts/clock', () => failure(503, 'history is off'));
    expect(current()).toMatch(/^Hosts/);
    await click(link(/^Alerts\s*1\s*open$/));
    await click(link('The clock is wrong'));
    expect(all('[data-view=alert]')).toHaveLength(1);
    expect(current()).toMatch(/^Alerts/);
  });
});

describe('the map', () => {
  it('has each host in words, with its level', async () => {
    await openFleet('#/map?selected=web-1');
    expect(one('[aria-setsize]').getAttribute('aria-label')).toMatch(
      /^web-1, High, .*CPU 95\.0%, Memory 10\.0%, .*Age /,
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
