import { expect, it } from 'vitest';
import type { MetricColumns } from '../generated';
import { merged, MetricValues } from './metric-values';

const messageOf = (replaces: boolean, hosts: Record<string, number | null>): MetricColumns => ({
  ...{ server_time_ms: 0, names: ['uptime'], units: ['s'], replaces },
  hosts: Object.entries(hosts).map(([host, value]) => [host, [value]]),
});

it('several messages that are merged into one give the same values', () => {
  const values = new MetricValues();
  values.receive(messageOf(true, { old: 1 }));
  values.receive(
    merged(messageOf(true, { a: 1, b: 2, c: 3 }), messageOf(false, { b: 5, c: null })),
  );
  expect(['old', 'a', 'b', 'c'].map((host) => values.value('uptime', host))).toEqual([
    NaN,
    1,
    5,
    NaN,
  ]);
  expect([values.unit('uptime'), values.unit('cpu')]).toEqual(['s', undefined]);
});
