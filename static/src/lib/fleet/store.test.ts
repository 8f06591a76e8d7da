import { describe, expect, it } from 'vitest';
import type { HostStatus } from '../generated';
import { fieldsOf, storeOf } from '../live/fixtures';
import type { Status } from './status';
import { HostStore } from './store';

describe('the store', () => {
  it('finds hosts by index and by name', () => {
    const store = storeOf({ host: 'a', cpu: 12.5, level: 2 }, { host: 'b' });
    expect([store.size, store.indexOf('b'), store.info(0)?.host]).toEqual([2, 1, 'a']);
    expect(store.columns.cpu[0]).toBe(12.5);
    expect(store.columns.level[0]).toBe(2);
    expect(store.columns.memory[1]).toBeNaN();
    expect([...store.all()]).toEqual([0, 1]);
  });

  it('gives the index of a removed host to another', () => {
    const store = storeOf({ host: 'a', cpu: 50 });
    store.remove(0);
    expect([store.size, store.has(0), store.indexOf('a')]).toEqual([0, false, undefined]);
    store.setInfo(0, { host: 'b' });
    expect(store.columns.cpu[0]).toBeNaN();
    expect(store.indexOf('b')).toBe(0);
  });

  it('ignores values of an unknown host', () => {
    const store = new HostStore();
    store.setFields(3, fieldsOf({ cpu: 1 }), 0);
    expect(store.size).toBe(0);
  });

  it('keeps all values as it grows', () => {
    const store = storeOf({ host: 'a', cpu: 50 });
    store.setInfo(5_000, { host: 'far' });
    expect(store.columns.cpu).toHaveLength(8_192);
    expect(store.columns.cpu[0]).toBe(50);
  });

  it('has the promised interval, else the measured one, else a second', () => {
    const store = storeOf(
      { host: 'a', promisedIntervalMs: 250, seenIntervalMs: 900 },
      { host: 'b', seenIntervalMs: 5_000 },
      { host: 'c' },
    );
    expect(Array.from(store.columns.intervalMs.subarray(0, 3))).toEqual([250, 5_000, 1_000]);
  });
});

describe('freshness', () => {
  it('ends after three intervals, but only the observer calls a host offline', () => {
    const store = storeOf(
      { host: 'a', receivedMs: 0, promisedIntervalMs: 1_000 },
      { host: 'slow', receivedMs: 0, promisedIntervalMs: 5_000 },
    );
    const at = (ms: number) => [store.freshness(0, ms), store.freshness(1, ms)];
    expect(at(3_000)).toEqual(['fresh', 'fresh']);
    expect(at(3_001)).toEqual(['late', 'fresh']);
    expect(at(15_000)).toEqual(['late', 'fresh']);
    expect(at(86_400_000)).toEqual(['late', 'late']);
    store.statuses = new Map([['slow', 'offline']]);
    expect(at(3_001)).toEqual(['late', 'offline']);
  });

  it('counts the time without samples only from when samples can arrive', () => {
    const store = storeOf({ host: 'a', receivedMs: 0 });
    store.lateCountsFromMs = 100_000;
    expect(store.freshness(0, 103_000)).toBe('fresh');
    expect(store.freshness(0, 104_000)).toBe('late');
    store.lateCountsFromMs = Infinity;
    expect(store.freshness(0, 104_000)).toBe('fresh');
  });
});

const NO_ITEMS = { failed: 0, warning: 0, unknown: 0, unknown_lists: 0 };

it.each<[string, Status[]]>([
  ['idle', ['ok', 'warning', 'critical', 'offline']],
  ['busy', ['ok', 'warning', 'critical', 'offline']],
  ['unknown-item', ['ok', 'warning', 'critical', 'offline']],
  ['warning-item', ['warning', 'warning', 'critical', 'offline']],
  ['failed-item', ['warning', 'warning', 'critical', 'offline']],
  ['unrated', ['unknown', 'warning', 'critical', 'offline']],
  ['unevaluated', ['unknown', 'warning', 'critical', 'offline']],
  ['cut-off', ['unknown', 'warning', 'critical', 'offline']],
  ['late', ['unknown', 'unknown', 'critical', 'offline']],
  ['laptop', ['off', 'off', 'critical', 'offline']],
  ['running-laptop', ['ok', 'warning', 'critical', 'offline']],
  ['cut-off-laptop', ['unknown', 'warning', 'critical', 'offline']],
  ['paused', ['paused', 'paused', 'paused', 'offline']],
])('the host %s is %j, as its alerts get worse', (host, expected) => {
  const store = storeOf(
    ...['idle', 'cut-off', 'paused'].map((name) => ({ host: name })),
    ...['unknown', 'warning', 'failed'].map((state) => ({
      host: `${state}-item`,
      info: { items: { ...NO_ITEMS, [state]: 1 } },
    })),
    ...['busy', 'unevaluated'].map((name) => ({ host: name, level: 2 })),
    { host: 'unrated', level: NaN },
    ...['laptop', 'running-laptop', 'cut-off-laptop'].map((name) => ({
      host: name,
      info: { expected_offline: true },
      receivedMs: name === 'running-laptop' ? 0 : -86_400_000,
    })),
    { host: 'late', level: 2, receivedMs: -4_000 },
  );
  store.paused = new Set(['paused']);
  store.isAlerting = host !== 'unevaluated';
  // The hub has just restarted.
  if (host === 'laptop') store.lateCountsFromMs = 0;
  if (host.startsWith('cut-off')) store.lateCountsFromMs = Infinity;
  const statusWith = (alerted?: HostStatus) => {
    store.statuses = new Map(alerted && [[host, alerted]]);
    return store.status(store.indexOf(host) ?? -1, 0);
  };
  const alerts = [undefined, 'warning', 'critical', 'offline'] as const;
  expect(alerts.map(statusWith)).toEqual(expected);
});
