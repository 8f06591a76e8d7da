import { expect, it } from 'vitest';
import { isLoopback } from '../address';
import { timeIn } from '../messages/jobs';
import { draftOf, newToken, pingUrl, tableOf } from './draft';

const ZONE = 'Europe/Berlin';

it('a new job is daily, and its cron expression is in the local zone', () => {
  const draft = draftOf({}, ZONE);
  expect(tableOf(draft, {})).toEqual({ every: '24h' });
  expect(tableOf({ ...draft, schedule: 'cron' }, {})).toEqual({ cron: '0 3 * * *', zone: ZONE });
});

it('an edit keeps keys without a field, adds no zone, and drops the other kind of schedule', () => {
  const kept = { token: { hidden: true }, enabled: false, repeat: '4h', post_only: true };
  const stored = { ...kept, cron: '@weekly' };
  const draft = draftOf(stored, ZONE);
  expect(tableOf(draft, stored)).toEqual(stored);
  const period = { ...draft, schedule: 'every', every: ' 1h', zone: ZONE } as const;
  expect(tableOf(period, stored)).toEqual({ ...kept, every: '1h' });
});

it('a token is a random UUID, and its URL keeps the base path', () => {
  expect(newToken()).toMatch(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
  expect(newToken()).not.toBe(newToken());
  expect(pingUrl('t', 'https://hub/monitor/?a#/checks').href).toBe('https://hub/monitor/ping/t');
});

it('only loopback addresses are unreachable for other hosts', () => {
  const hosts = ['localhost', '127.0.0.2', '[::1]', '127.example.com', '192.168.1.2'];
  expect(hosts.map(isLoopback)).toEqual([true, true, true, false, false]);
});

it('next runs are written in their zone, or in UTC if the browser does not know it', () => {
  expect(timeIn('Asia/Tokyo', 0)).toContain('09:00');
  expect(timeIn('Nowhere', 0)).toBe('1970-01-01 00:00:00 UTC');
});
