import { expect, it } from 'vitest';
import { parseFilter } from '../filter/filter';
import * as messages from './filter';

it('hosts that are not fresh are counted in one sentence', () => {
  expect(messages.offlineHosts(0, 0)).toBe('');
  expect(messages.offlineHosts(2, 1)).toBe('1 host is offline, 2 hosts are late.');
});

it.each([
  ['level:urgent', 'Unknown level in “level:urgent”. Use high, medium, low, unknown or offline.'],
  [
    'state:dead',
    'Unknown state in “state:dead”. Use offline, critical, unknown, warning, paused, off, ok, late or fresh.',
  ],
  ['cpu>a', '“cpu>a” needs a number, as in cpu>80 or received>10M.'],
  ['label:', '“label:” needs a name, as in role:web.'],
  [
    'has:disks',
    'Unknown term “has:disks”. Use has:alerts, has:failed, has:warning or has:unknown.',
  ],
])('the problem with %s is explained', (text, message) => {
  expect(parseFilter(text).problems.map(messages.filterProblem)).toEqual([message]);
});

it('the message for an unknown metric lists the known ones', () => {
  const [message] = parseFilter('speed>3').problems.map(messages.filterProblem);
  expect(message).toMatch(/^Unknown metric in “speed>3”\. Use cpu, .*\.$/);
});
