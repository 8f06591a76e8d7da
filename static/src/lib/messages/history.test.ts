import { expect, it } from 'vitest';
import { localTime } from '../format';
import { historyFacts, historyProblems, skippedValues, type HistoryReport } from './history';

const DAY_MS = 86_400_000;

const REPORT: HistoryReport = {
  database_bytes: 2 ** 30,
  tiers: [{ tier: 'raw', kept_ms: 3 * DAY_MS }],
  is_above_limit: false,
  left_out: [],
};

const facts = (more: Partial<HistoryReport>) =>
  Object.fromEntries(historyFacts({ ...REPORT, ...more }));

it('a new history has no growth, no limit, no migration and no problem', () => {
  expect(facts({})).toEqual({
    Size: '1.0\u00a0GiB',
    Growth: 'not known yet',
    'Size limit': 'none',
    'Raw samples': 'kept for 3\u00a0d',
  });
  expect(historyProblems(REPORT)).toEqual([]);
});

it('a history that shrinks to its limit shows where a tier begins', () => {
  const tiers = [{ tier: '1m', kept_ms: 14 * DAY_MS, since_ms: DAY_MS }];
  expect(facts({ growth_bytes_per_day: -(2 ** 20), max_bytes: 2 ** 31, tiers })).toMatchObject({
    Growth: '−1.0\u00a0MiB a day',
    'Size limit': '2.0\u00a0GiB',
    '1-minute averages': `kept for 14\u00a0d, but only since ${localTime(DAY_MS)}`,
  });
});

it('a migration that has just begun is shown', () => {
  expect(facts({ migrated_percentage: 0 }).Migration).toMatch(/^0% done/);
});

it('each problem has its cause and its remedy', () => {
  const [limit, hosts, time, values] = historyProblems({
    ...REPORT,
    is_above_limit: true,
    left_out: [
      { host: 'a', reason: 'too_many_hosts', count: 1_200, timestamp_ms: 1 },
      { host: 'b', reason: 'impossible_time', count: 1, timestamp_ms: 1 },
      { host: 'c', reason: 'too_many_values', resource: 'figure:x', count: 3, timestamp_ms: 1 },
    ],
  });
  expect(limit).toContain('Raise --history-max-size');
  expect(hosts).toMatch(/1,200 samples from a: .* Raise --max-hosts/);
  expect(time).toMatch(/1 sample from b: .* Check the clocks/);
  expect(values).toMatch(/figure:x and 2 more from c: .* Send fewer/);
});

it('the page of a host names its one skipped value', () => {
  expect(skippedValues({ resource: 'figure:x', count: 1, timestamp_ms: 1 })).toMatch(
    /^History does not store figure:x: a sample or a list has too many/,
  );
});
