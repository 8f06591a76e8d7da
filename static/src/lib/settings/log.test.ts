import { expect, it } from 'vitest';
import { sentences } from '../words/change-sentences';
import { merged } from './log';

const group = (raise: number) => ({ labels: { role: 'db' }, rules: { cpu: { raise } } });

it.each([
  ['checks', 'check.shop.enabled', null, false, 'Paused the check shop.'],
  ['rules', 'host.db.paused', true, null, 'Resumed the host db.'],
  ['rules', 'host.db.dismissed.smart:A1', true, null, 'Stopped dismissing A1 on db.'],
  ['hosts', 'host.db.note', null, 'Rack 2', 'Set “note” in the details of db to Rack 2.'],
  [
    'rules',
    'group',
    [group(90)],
    [group(95)],
    'Changed “cpu raise” in the rules of role=db from 90 to 95.',
  ],
  [
    'status',
    'note',
    [{ text: 'a' }, { text: 'b' }],
    [{ text: 'b' }],
    'Removed a status page note (text a).',
  ],
  [
    'rules',
    'reaction',
    null,
    { a: { url: { hidden: true, hint: 'https://ntfy.sh' } } },
    'Added the notification channel a (url https://ntfy.sh).',
  ],
] as const)('words a change of %s at %s', (part, path, before, after, sentence) => {
  expect(sentences(part, [{ path: path.split('.'), before, after }])).toEqual([sentence]);
});

it('lists the changes of one operation as one entry', () => {
  const entry = (operation: string, at_ms: number) => ({
    operation,
    at_ms,
    route: String(at_ms),
    by: '',
    lines: [String(at_ms)],
    followed: [],
    canUndo: true,
  });
  expect(merged([entry('a', 2), entry('b', 3), entry('a', 1)])).toMatchObject([
    { route: '3' },
    { route: '1', lines: ['1', '2'] },
  ]);
});
