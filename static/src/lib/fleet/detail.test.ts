import { expect, it } from 'vitest';
import type { HostList } from '../generated';
import { hostListOf } from '../lists/fixtures';
import { readDetail, withLists } from './detail';

const analysis = {
  host: 'web',
  cpu_result: 'LOW',
  level: 'LOW',
  timestamp_ms: 1,
  cpu_percentage: 12.5,
} as const;

it('fills in what the server leaves out before a live sample', () => {
  expect(readDetail({ server_time_ms: 9, host: 'web', received_ms: 2, analysis })).toEqual({
    server_time_ms: 9,
    host: 'web',
    received_ms: 2,
    clock_offset_ms: 0,
    late_samples: 0,
    dropped_samples: 0,
    analysis: { ...analysis, resources: [] },
  });
});

it('has no detail of a host that the server does not know', () => {
  expect(readDetail({ server_time_ms: 9, host: 'ghost', analysis: null })).toBeNull();
});

it('keeps the lists that did not change, and drops those that ended', () => {
  const [a, b, newA] = ['a', 'b', 'a'].map((kind) => hostListOf([], {}, { kind })) as [
    HostList,
    HostList,
    HostList,
  ];
  const detailOf = (list_kinds: string[], ...lists: HostList[]) =>
    readDetail({ server_time_ms: 9, host: 'web', analysis, list_kinds, lists });
  const first = withLists(undefined, detailOf(['a', 'b'], a, b));
  expect(withLists(first, detailOf(['a', 'b']))?.lists).toBe(first?.lists);
  const changed = withLists(first, detailOf(['a', 'b'], newA))?.lists;
  expect([changed?.[0] === newA, changed?.[1] === b]).toEqual([true, true]);
  expect(withLists(first, detailOf(['b']))?.lists).toEqual([b]);
});
