import { expect, it } from 'vitest';
import { edgesOfStack, joinedStack, peaksOfStack } from '../charts/chart-data';
import type { HistoryResponse } from '../charts/history';
import type { TailSample } from '../charts/live-tail';
import { hostListOf } from './fixtures';
import { linesOfStack, stacksOf, valuesOfStack } from './stacks';

const PATTERN = 'vm:*:cpu';
const COLUMNS = [{ name: 'disk' }, { name: 'cpu', unit: '%', part_of: 'cpu' }];

const live = (timestampMs: number, values: Record<string, number>): TailSample => ({
  timestampMs,
  values: new Map(Object.entries(values).map(([item, value]) => [`vm:${item}:cpu`, value])),
});

function history(items: Record<string, (number | null)[]>): HistoryResponse {
  const series = Object.entries(items).map(([item, average]) => {
    const columns = { average, minimum: average, maximum: average, samples: [1, 1] };
    return [`vm:${item}:cpu`, columns] as const;
  });
  const timestampsMs = [0, 1_000];
  return {
    fromMs: 0,
    toMs: 2_000,
    stepMs: 1_000,
    tier: 'raw',
    timestampsMs,
    series: new Map(series),
  };
}

it('a column that is part of something has a stack while it has items or history', () => {
  const hostList = (...names: string[]) =>
    hostListOf(
      names.map((name) => ({ name, values: [1, 2] })),
      {},
      { kind: 'vm', columns: COLUMNS },
    );
  expect(stacksOf([hostList('a'), hostListOf([{ name: 'b' }])], [])).toMatchObject([
    { heading: 'vm: CPU', symbol: '%', stack: { pattern: PATTERN, partOf: 'cpu' } },
  ]);
  expect(stacksOf([hostList()], [])).toEqual([]);
  expect(stacksOf([hostList()], [{ resource: 'vm:gone:cpu' }])).toHaveLength(1);
  expect([...valuesOfStack(PATTERN, hostList('a'))]).toEqual([['vm:a:cpu', 2]]);
});

it('the five highest peaks of history and live values have lines, and the rest has one', () => {
  const response = history({ gone: [9, null], a: [1, 1], b: [5, 5], '*': [50, 50] });
  const lines = linesOfStack(PATTERN, response, [live(2_000, { c: 6, d: 7, e: 8, f: 2 })]);
  expect(lines.map(({ name }) => name)).toEqual(['b', 'c', 'd', 'e', 'gone', 'Others']);
  expect(lines.at(-1)?.parts).toEqual([PATTERN, 'vm:f:cpu', 'vm:a:cpu']);
});

it('six items need no line for others', () => {
  const tail = [live(0, { a: 1, b: 1, c: 1, d: 1, e: 1, f: 1 })];
  expect(linesOfStack(PATTERN, undefined, tail).map(({ name }) => name)).toContain('f');
});

it('an absent item has no height, and a time without lists is a gap', () => {
  const response = history({ gone: [3, null], db: [1, 2] });
  const tail = [live(2_000, { db: 4 }), live(60_000, { db: 5 })];
  const data = joinedStack([['vm:gone:cpu'], ['vm:db:cpu']], response, tail, 1_000);
  expect(edgesOfStack(data)).toEqual([
    [3, 0, 0, null, 0],
    [4, 2, 4, null, 5],
  ]);
});

it('a peak above the whole stack is drawn at its own height, and peaks are not added', () => {
  const line = (average: number[], maximum: number[]) => ({
    average,
    maximum,
    minimum: [],
    samples: [],
  });
  const data = { timesMs: [0, 1], lines: [line([2, 3], [4, 100]), line([5, 5], [6, 40])] };
  expect(peaksOfStack(data, edgesOfStack(data))).toEqual([
    [2, 100],
    [7, 40],
  ]);
});
