import { expect, it } from 'vitest';
import { describeEdits } from '../messages/edits';
import { merged } from './log';

const token = { hidden: true };
const group = (raise: number) => ({ labels: { role: 'db' }, rules: { cpu: { raise } } });

it.each([
  ['checks', 'check.shop.enabled', null, false, 'Paused the check shop.'],
  ['rules', 'host.db.paused', true, null, 'Resumed alerts for db.'],
  ['rules', 'host.db.dismissed.smart:A1', true, null, 'Resumed monitoring A1 on db.'],
  [
    'rules',
    'host.nas',
    null,
    { disks: { '/': { raise: 95 } } },
    'Set the threshold of disk / on nas to 95%.',
  ],
  ['rules', 'default.memory.enabled', null, false, 'Turned off alerts for memory on all hosts.'],
  ['rules', 'host.db.cpu', { enabled: false }, null, 'Turned on alerts for CPU on db.'],
  [
    'levels',
    'group',
    null,
    [{ hosts: 'db-*', disk: { high: 80 } }],
    'Set the High usage level for each disk on db-* to 80%.',
  ],
  ['rules', 'time_zone', 'UTC', 'Asia/Tokyo', 'Changed the time zone from UTC to Asia/Tokyo.'],
  [
    'rules',
    'host.pi.silent',
    null,
    { at_least: '5m' },
    'Set the offline alert delay of pi to 5 min.',
  ],
  ['rules', 'host.pc.expected_offline', null, true, 'Marked pc as often switched off.'],
  [
    'rules',
    'heartbeat',
    null,
    { url: { ...token, hint: 'https://a' } },
    'Added the heartbeat (URL: https://a).',
  ],
  ['rules', 'route', null, [{ to: ['phone'] }], 'Added the route to phone.'],
  [
    'checks',
    'check.a.verify',
    null,
    false,
    'Turned off the certificate verification of the check a.',
  ],
  ['hosts', 'host.db', null, { note: 'Old.' }, 'Set the note of the host db to “Old.”'],
  ['status', 'withdrawn', null, [{ incident: 'a-1' }], 'Withdrew an incident on the status page.'],
  ['rules', 'job.a.enabled', false, null, 'Resumed the job a.'],
  ['rules', 'job', null, { a: { token, every: '24h' } }, 'Added the job a (interval: 24 h).'],
  ['rules', 'job.a.token', token, token, 'Replaced the ping URL of the job a.'],
  [
    'rules',
    'job.a',
    { token },
    { token, grace: '5m' },
    'Set the grace time of the job a to 5 min.',
  ],
  ['hosts', 'host.db.note', null, 'Rack 2', 'Set the note of the host db to “Rack 2”.'],
  ['rules', 'host.db.display_name', null, 'Büro', 'Set the display name of the host db to “Büro”.'],
  ['checks', 'check.a.group', 'A', 'B', 'Changed the group of the check a from “A” to “B”.'],
  ['hosts', 'host.db.labels.prod', null, '', 'Added the tag prod to the host db.'],
  [
    'hosts',
    'host.db.labels',
    { role: 'db' },
    { role: 'db', prod: '' },
    'Changed the labels of the host db from role=db to role=db, prod.',
  ],
  ['status', 'logo', null, 'data:image/png;a', 'Added the logo to the status page.'],
  [
    'status',
    'logo',
    'data:image/png;a',
    'data:image/png;b',
    'Replaced the logo of the status page.',
  ],
  [
    'rules',
    'group',
    [group(90)],
    [group(95)],
    'Changed the threshold of CPU on role=db from 90% to 95%.',
  ],
  [
    'status',
    'note',
    [{ text: 'a' }, { text: 'b' }],
    [{ text: 'b' }],
    'Removed a status page note (text: “a”).',
  ],
  [
    'rules',
    'reaction',
    null,
    { a: { url: { hidden: true, hint: 'https://ntfy.sh' } } },
    'Added the notification channel a (URL: https://ntfy.sh).',
  ],
] as const)('words a change of %s at %s', (part, path, before, after, message) => {
  expect(describeEdits(part, [{ path: path.split('.'), before, after }])).toEqual([message]);
});

it('lists the changes of one operation as one entry', () => {
  const entry = (operation: string, at_ms: number) => ({
    operation,
    at_ms,
    route: String(at_ms),
    by: '',
    lines: [String(at_ms)],
    sideEffects: [],
    canUndo: true,
  });
  expect(merged([entry('a', 2), entry('b', 3), entry('a', 1)])).toMatchObject([
    { route: '3' },
    { route: '1', lines: ['1', '2'] },
  ]);
});
