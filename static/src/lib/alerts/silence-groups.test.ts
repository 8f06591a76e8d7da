import { expect, it } from 'vitest';
import type { Silence } from '../generated';
import { groupName } from '../messages/alert-actions';
import { grouped, hostsByLabel } from './silence-groups';

const labels = hostsByLabel([
  { host: 'db-1', labels: { zone: 'a', role: 'db' } },
  { host: 'db-2', labels: { zone: 'a', role: 'db' } },
  { host: 'web-1', labels: { zone: 'a', role: 'web' } },
  { host: 'bare' },
]);

function silenceOf(host: string, from_ms: number, more: Partial<Silence> = {}): Silence {
  return { id: `${host} ${from_ms}`, host, from_ms, until_ms: from_ms + 1e6, by: 'Ada', ...more };
}

const rows = (...silences: Silence[]) => grouped(silences, labels).map(groupName);

it('silences with the same times are named by the label of exactly their hosts', () => {
  const databases = [silenceOf('db-1', 0), silenceOf('db-2', 0)];
  expect(rows(...databases)).toEqual(['role=db, 2 hosts']);
  expect(rows(...databases, silenceOf('web-1', 0))).toEqual(['zone=a, 3 hosts']);
  expect(rows(...databases, silenceOf('bare', 0))).toEqual(['3 hosts']);
  expect(rows(...databases, silenceOf('web-1', 1))).toEqual(['role=db, 2 hosts', 'web-1']);
});

it('silences that follow each other closely share a row', () => {
  const cpu = { resource: 'cpu' };
  expect(
    rows(silenceOf('db-1', 0, cpu), silenceOf('bare', 1_500, cpu), silenceOf('db-2', 3_000, cpu)),
  ).toEqual(['3 hosts, CPU']);
  expect(rows(silenceOf('db-1', 0, cpu), silenceOf('db-1', 9))).toEqual(['1 host, 2 silences']);
  expect(rows(silenceOf('db-1', 0), silenceOf('db-2', 9_000))).toEqual(['db-1', 'db-2']);
});

it.each([{ by: 'Grace' }, { reason: 'work' }, { until_ms: 2e6 }])(
  'a silence that differs in %o has its own row',
  (more) => {
    expect(rows(silenceOf('db-1', 0), silenceOf('db-2', 0, more))).toEqual(['db-1', 'db-2']);
  },
);
