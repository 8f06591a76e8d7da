import { describe, expect, it } from 'vitest';
import type { AlertEntry } from '../generated';
import { alertOf, MINUTE_MS } from './fixtures';
import { chartLink, chartRange } from './chart-link';
import { isOfRule, isOpen, mostUrgent, oneOrFirst, ordered, ORDERS, type Order } from './list';

const NOW_MS = 1_000 * MINUTE_MS;
const ids = (list: readonly AlertEntry[], order: Order) =>
  ordered(list, order, NOW_MS)
    .map(({ id }) => id)
    .join('');

describe('the order of alerts', () => {
  const list = [
    alertOf({ id: 'a', host: 'web-10', since_ms: 1 }),
    alertOf({ id: 'b', host: 'web-2', since_ms: 3, level: 'MEDIUM', resource: 'memory' }),
    alertOf({ id: 'c', host: 'db-1', since_ms: 2, acknowledged: { by: 'Ada', at_ms: 1 } }),
    alertOf({ id: 'd', host: 'api', since_ms: 4, silenced_until_ms: NOW_MS + 1 }),
    alertOf({ id: 'e', host: 'web-2', since_ms: 5, kind: 'clock' }),
  ];

  it.each([
    ['newest', 'ebadc'],
    ['oldest', 'abecd'],
    ['level', 'eabdc'],
    ['host', 'ebadc'],
    ['rule', 'eabdc'],
  ] as const)('%s: open alerts come first', (order, expected) => {
    expect(ids(list, order)).toBe(expected);
  });

  it('does not depend on the order in which they came', () => {
    for (const order of ORDERS) expect(ids([...list].reverse(), order)).toBe(ids(list, order));
  });

  it('is the first one unless a known order is named', () => {
    expect(oneOrFirst(ORDERS, 'host')).toBe('host');
    expect(oneOrFirst(ORDERS, 'colour')).toBe('level');
    expect(oneOrFirst(ORDERS)).toBe('level');
  });
});

it('an alert is open unless it is acknowledged or silenced', () => {
  expect(isOpen(alertOf(), NOW_MS)).toBe(true);
  expect(isOpen(alertOf({ silenced_until_ms: NOW_MS }), NOW_MS)).toBe(true);
  expect(isOpen(alertOf({ silenced_until_ms: NOW_MS + 1 }), NOW_MS)).toBe(false);
  expect(isOpen(alertOf({ acknowledged: { by: 'Ada', at_ms: 1 } }), NOW_MS)).toBe(false);
});

it('an alert belongs to a rule when all of its values match', () => {
  const alert = alertOf();
  expect(isOfRule(alert, {})).toBe(true);
  expect(isOfRule(alert, { host: 'web-1', resource: 'cpu', kind: 'level' })).toBe(true);
  expect(isOfRule(alert, { host: 'web' })).toBe(false);
  expect(isOfRule(alert, { resource: 'memory' })).toBe(false);
  expect(isOfRule(alert, { kind: 'silent' })).toBe(false);
});

describe('the charts at the time of an alert', () => {
  const range = (alert: AlertEntry) => {
    const { from, to } = chartRange(alert, NOW_MS);
    return [Number(from) / MINUTE_MS, Number(to) / MINUTE_MS];
  };

  it('show some time around it', () => {
    expect(range(alertOf({ cleared_ms: 104 * MINUTE_MS }))).toEqual([95, 109]);
    expect(range(alertOf({ cleared_ms: 300 * MINUTE_MS }))).toEqual([50, 350]);
  });

  it('stay inside the minutes whose samples it keeps, if it ended in them', () => {
    expect(range(alertOf({ cleared_ms: 108 * MINUTE_MS }))).toEqual([95, 110]);
  });

  it('end now for an active alert, and never later', () => {
    expect(range(alertOf({ since_ms: 996 * MINUTE_MS }))).toEqual([991, 1_000]);
    expect(range(alertOf({ since_ms: 990 * MINUTE_MS, cleared_ms: 999 * MINUTE_MS }))).toEqual([
      985, 1_000,
    ]);
  });

  it('have a valid range for any start, be it in the future or zero', () => {
    const [from = 0, to = 0] = range(alertOf({ since_ms: NOW_MS + 10 * MINUTE_MS }));
    expect(from).toBeLessThan(to);
    expect(range(alertOf({ since_ms: 0, cleared_ms: MINUTE_MS }))).toEqual([0, 6]);
  });
});

it('the most urgent alerts are open, and the highest level comes first', () => {
  const list = [
    alertOf({ id: 'a', level: 'MEDIUM' }),
    alertOf({ id: 'b', silenced_until_ms: NOW_MS }),
    alertOf({ id: 'c' }),
    alertOf({ id: 'd', acknowledged: { by: 'Ada', at_ms: 1 } }),
    alertOf({ id: 'e' }),
    alertOf({ id: 'f', level: 'MEDIUM' }),
  ];
  expect(mostUrgent(list, 3).map(({ id }) => id)).toEqual(['c', 'e', 'a']);
});

it('an alert leads to its chart, and one of the pipeline to its history', () => {
  expect(chartLink(alertOf(), NOW_MS)).toMatch(
    /^#\/hosts\/web-1\?from=.*&at=6000000&resource=cpu$/,
  );
  expect(chartLink(alertOf({ host: 'resources.pipeline' }), NOW_MS)).toMatch(
    /^#\/alerts\?show=history/,
  );
});

it('a dead host is more urgent than a newer high level', () => {
  const dead: AlertEntry = { id: 'dead', host: 'db', kind: 'silent', since_ms: 1, timestamp_ms: 1 };
  const list = [alertOf(), dead];
  expect([ordered(list, 'level', 0)[0], mostUrgent(list, 1)[0]]).toEqual([dead, dead]);
});
