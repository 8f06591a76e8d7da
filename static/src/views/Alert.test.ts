/**
 * These tests cover the page of one alert: its links, its actions for each role, and missing
 * alerts.
 */

import { describe, expect, it } from 'vitest';
import type { AlertEntry, AlertReport } from '../lib/generated';
import type { BusySample } from '../lib/host-page/busy-samples';
import { failure, type Api } from '../testing/api';
import {
  all,
  button,
  click,
  link,
  names,
  one,
  open,
  pass,
  press,
  text,
} from '../testing/dashboard';
import {
  alertListOf,
  alertOf,
  DAY_MS,
  HOUR_MS,
  LOGINS,
  MINUTE_MS,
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

describe('the evidence of an alert', () => {
  const START_MS = NOW_MS - 5 * HOUR_MS;
  const minute = (count: number) => START_MS + count * MINUTE_MS;
  const process = (name: string, cpu_percentage: number, gigabytes: number) => ({
    pid: 1,
    name,
    cpu_percentage,
    memory_bytes: gigabytes * 1e9,
  });
  const sample = (minutes: number, cpu: number, name: string, gigabytes = 1): BusySample => ({
    timestamp_ms: minute(minutes),
    cpu_percentage: cpu,
    processes: [process('steady', 2, 2), process(name, name === 'hog' ? 1 : cpu, gigabytes)],
  });
  const SAMPLES = [
    sample(-1, 99, 'earlier', 90),
    sample(3, 80, 'first'),
    sample(12, 97, 'busiest'),
    sample(22, 9, 'hog', 70),
    sample(41, 100, 'later', 90),
  ];
  const lasting = (minutes: number, more: Partial<AlertEntry> = {}) =>
    alertOf('a', 'web-1', {
      ...PROBLEMS.cpu,
      since_ms: START_MS,
      cleared_ms: minute(minutes),
      ...more,
    });
  const recorded = { details: { processes: [process('recorded', 95, 60)] } };
  const processes = () =>
    all('tbody th').flatMap((cell) => (cell.closest('figure') ? [] : text(cell)));

  async function show(alert: AlertEntry, samples = SAMPLES, address = '#/alerts/a') {
    const spans: Record<string, [number, number]> = {};
    await open(address, {
      alerts: alert.cleared_ms === undefined ? [alert] : [],
      routes: (api) => {
        routesFor(alert)(api);
        api.on('GET hosts/*/processes', ({ query }) => {
          const [fromMs, toMs] = [Number(query.from), Number(query.to)];
          if (toMs - fromMs > 3 * DAY_MS) return failure(400, 'the range is too long');
          // The server responds with every five minutes that the range touches.
          const isNear = ({ timestamp_ms }: BusySample) =>
            timestamp_ms > fromMs - 5 * MINUTE_MS && timestamp_ms < toMs + 5 * MINUTE_MS;
          return { samples: samples.filter(isNear) };
        });
        api.on('GET hosts/*/changes', ({ query }) => {
          spans.changes = [Number(query.from), Number(query.to)];
          return { alerts: [], start_ms: 0, step_ms: 1, metrics: [] };
        });
      },
    });
    return spans;
  }

  it('includes the hours in which a metric differed from earlier days', async () => {
    const item = { problem: 'was higher than usual' };
    const spans = await show(lasting(240, { kind: 'unusual', item, since_ms: minute(180) }));
    expect(processes()[0]).toBe('later');
    expect(spans.changes?.[0]).toBeLessThanOrEqual(START_MS);
  });

  it.each([
    ['cpu', 'busiest'],
    ['load', 'busiest'],
    ['memory', 'hog'],
    ['container:db:memory', 'hog'],
    ['disk:/var/memory', 'first'],
  ])('is chosen and sorted by the resource %s', async (resource, name) => {
    await show(lasting(40, { resource }));
    expect(processes()).toEqual([name, 'steady']);
    expect(text()).toContain('During the alert');
  });

  it.each([
    ['history has no sample of a short alert', lasting(2, recorded), SAMPLES],
    ['the CPU had recovered in the only sample', lasting(9, recorded), [sample(8, 5, 'idle')]],
    ['the memory had recovered', lasting(9, { ...recorded, resource: 'memory' }), SAMPLES],
  ])('is what the alert recorded if %s', async (_, alert, samples) => {
    await show(alert, samples);
    expect(processes()).toEqual(['recorded']);
  });

  it('is from the latest episode of a recurring alert', async () => {
    const recurrence = { episodes: 2, first_ms: 0, latest_ms: minute(0), ended_ms: minute(5) };
    await show(lasting(60, { since_ms: minute(-2), progress: { revision: 1, recurrence } }));
    expect(processes()).toEqual(['first', 'steady']);
  });

  const ended = { episodes: 2, first_ms: 0, latest_ms: minute(1), ended_ms: minute(2) };
  it.each([
    ['a short alert', lasting(2)],
    ['an offline host', alertOf('a', 'web-1', { ...PROBLEMS.offline, since_ms: minute(42) })],
    ['an ended episode', lasting(9, { ...recorded, progress: { revision: 1, recurrence: ended } })],
  ])('is not taken from another time for %s', async (_, alert) => {
    await show(alert);
    expect(processes()).toEqual([]);
    expect(text()).toContain(alert.resource ? 'No processes were found' : 'the host was offline');
  });

  it('is found for an alert of weeks', async () => {
    await show(alertOf('a', 'web-1', { ...PROBLEMS.cpu, since_ms: NOW_MS - 40 * DAY_MS }));
    await pass(1_000);
    expect(processes()).toEqual(['later', 'steady']);
    expect(text()).toContain('No other alert started in this range.');
  });

  it('has the charts and other alerts of the whole alert', async () => {
    const spans = await show(lasting(40));
    await pass(1_000);
    const drawn = ['min', 'max'].map((end) => one('[data-plot]').getAttribute(`aria-value${end}`));
    expect(spans.changes).toEqual([minute(-10), minute(50)]);
    expect(drawn.map(Number)).toEqual(spans.changes);
  });

  it('is also preferred at a moment of the alert on the page of its host', async () => {
    const address = `#/hosts/web-1?at=${START_MS}&resource=memory`;
    await show(lasting(40, { resource: 'memory' }), SAMPLES, address);
    expect(processes()).toEqual(['steady', 'first']);
  });

  it('says that the sample for a pinned moment is from before the alert', async () => {
    await show(lasting(2), SAMPLES, `#/alerts/a?at=${START_MS}`);
    expect(text()).toContain('From before the alert started · CPU was at 99%');
  });

  it('gives way to the peak of a chart, until Escape is pressed', async () => {
    await show(lasting(40));
    await click(button('Options for CPU'));
    await click(button('Show processes at the peak'));
    // The fake history has one value, in the middle of the range.
    expect(processes()).toEqual(['steady', 'hog']);
    await press('{Escape}');
    expect(processes()).toEqual(['busiest', 'steady']);
  });
});
