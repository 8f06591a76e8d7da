import { expect, it } from 'vitest';
import type { Silence } from '../generated';
import { groupName } from '../messages/alert-actions';
import { grouped, hostsByLabel, withOthersOfBatch } from './silence-groups';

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
  expect(rows(...databases, silenceOf('bare', 0))).toEqual(['bare · db-1 · db-2']);
  expect(rows(...databases, silenceOf('web-1', 1))).toEqual(['role=db, 2 hosts', 'web-1']);
});

it('the silences of a batch share a row, in which a group stands for its checks', () => {
  const [batch, checks] = ['b', 'resources.checks'];
  const media = silenceOf(checks, 5, { batch, resource: 'group:Media' });
  const copy = silenceOf(checks, 6, { batch, resource: 'check:films', copy_of: media.id });
  const all = [silenceOf('nas', 0, { batch }), media, copy, silenceOf('db-1', 1)];
  expect(rows(...all)).toEqual(['Group Media · nas', 'db-1']);
  expect(withOthersOfBatch(all, (one) => one === copy)).toEqual(all.slice(0, 3));
  const more = ['a', 'b'].map((host) => silenceOf(host, 9, { batch }));
  expect(rows(...all, ...more)[0]).toBe('3 hosts and 1 group, 4 silences');
});

it.each([{ by: 'Grace' }, { reason: 'work' }, { until_ms: 2e6 }])(
  'a silence that differs in %o has its own row',
  (more) => {
    expect(rows(silenceOf('db-1', 0), silenceOf('db-2', 0, more))).toEqual(['db-1', 'db-2']);
  },
);
