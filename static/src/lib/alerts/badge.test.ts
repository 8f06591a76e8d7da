import { expect, it } from 'vitest';
import type { AlertEntry } from '../generated';
import { badgeOf } from './badge';

const alert = { id: 'a', host: 'nas', since_ms: 1, timestamp_ms: 1 };

it.each<[Pick<AlertEntry, 'kind'> & Partial<AlertEntry>, string, string]>([
  [{ kind: 'level', resource: 'cpu', level: 'HIGH' }, 'Critical', 'bad'],
  [{ kind: 'unusual', resource: 'cpu' }, 'Warning', 'warning'],
  [
    { kind: 'failed', host: 'resources.checks', resource: 'check:shop', level: 'HIGH' },
    'Down',
    'bad',
  ],
  [{ kind: 'failed', resource: 'service:nginx.service' }, 'Critical', 'bad'],
  [{ kind: 'failed', resource: 'smart:A1', level: 'MEDIUM' }, 'Warning', 'warning'],
  [{ kind: 'failed', resource: 'certificate:shop', level: 'MEDIUM' }, 'Warning', 'warning'],
  [{ kind: 'failed', resource: 'list:ups' }, 'Warning', 'warning'],
  [{ kind: 'failed', resource: 'hub-disk' }, 'Critical', 'bad'],
  [{ kind: 'failed', resource: 'hub-certificate' }, 'Critical', 'bad'],
  [
    { kind: 'failed', resource: 'hub-certificate', item: { problem: 'has expired' } },
    'Critical',
    'bad',
  ],
  [{ kind: 'missing', resource: 'event:backup' }, 'Critical', 'bad'],
  [{ kind: 'silent' }, 'Offline', 'bad'],
  [{ kind: 'pipeline' }, 'Critical', 'bad'],
  [{ kind: 'clock' }, 'Warning', 'warning'],
  [{ kind: 'newer' as never }, 'Warning', 'warning'],
])('%o is badged %s', (more, label, tone) => {
  expect(badgeOf({ ...alert, ...more })).toEqual({ label, tone });
});

it('a recurring alert shows no failure between its episodes', () => {
  const recurrence = { episodes: 3, first_ms: 1, latest_ms: 2, ended_ms: 3 };
  expect(badgeOf({ ...alert, kind: 'silent', progress: { revision: 1, recurrence } }).label).toBe(
    'Recurring',
  );
});
