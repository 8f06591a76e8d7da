/** These tests cover the forecasts of disks, in the host table and on a host's page. */

import { expect, it } from 'vitest';
import type { DiskForecast, Forecasts } from '../lib/generated';
import { failure, type Api } from '../testing/api';
import { all, button, choose, click, field, one, open, pass, text } from '../testing/dashboard';
import { DAY_MS, hostOf } from '../testing/fixtures';

const forecastOf = (host: string, mount_point: string, days: number): DiskForecast => ({
  host,
  mount_point,
  percentage: 50,
  full_in_ms: days * DAY_MS,
  full_in: `about ${days} days`,
});

const DISKS = [forecastOf('nas', '/', 3), forecastOf('db', '/', 5), forecastOf('nas', '/tank', 9)];
const HOSTS = ['app', 'db', 'nas'].map((host) => hostOf(host, { disk: 50 }));

function routes(api: Api) {
  api.on<Forecasts>('GET forecasts', ({ query }) => ({
    disks: DISKS.filter(({ host }) => (query.host ?? host) === host),
  }));
}

it('sorts the hosts by the disk that is full first, and loads forecasts only then', async () => {
  const { api } = await open('#/', { hosts: HOSTS, routes });
  expect(api.sent('GET forecasts')).toEqual([]);
  await click(button('Table options'));
  await choose(field('Sort by'), 'Disk full in');
  await pass(1_000);
  expect(all('[data-host]').map(({ dataset }) => dataset.host)).toEqual(['nas', 'db', 'app']);
  expect(text(one('[data-host=nas] [data-cell=full]'))).toContain('about 3 days');
  expect(text(one('[data-host=app] [data-cell=full]'))).toContain('no forecast');
});

it('says on the page of a host when its disk will be full', async () => {
  await open('#/hosts/db?tab=all', { hosts: HOSTS, routes });
  expect(text()).toContain('Disk / will be full in about 5 days at its recent rate.');
  expect(text()).toContain('Full in about 5 days at its recent rate');
});

it('puts a disk that is full already before all forecasts', async () => {
  await open('#/', {
    hosts: [...HOSTS, hostOf('web', { disk: 100 })],
    routes: (api) => {
      api.on<Forecasts>('GET forecasts', () => ({ disks: [forecastOf('web', '/', 0), ...DISKS] }));
    },
  });
  await click(button('Table options'));
  await choose(field('Sort by'), 'Disk full in');
  await pass(1_000);
  expect(all('[data-host]').map(({ dataset }) => dataset.host)).toEqual([
    'web',
    'nas',
    'db',
    'app',
  ]);
  expect(text(one('[data-host=web] [data-cell=full]'))).toContain('full now');
});

it.each(['#/?sort=full', '#/hosts/db'])('says on %s why forecasts failed to load', async (url) => {
  const failing = (api: Api) => {
    api.on('GET forecasts', () => failure(503, 'history is busy'));
  };
  await open(url, { hosts: HOSTS, routes: failing });
  expect(text()).toContain('Disk forecasts could not be loaded: history is busy.');
});
