import { expect, it } from 'vitest';
import type { ChartData } from '../charts/chart-data';
import { onGrid } from './grid';

const host = (timesMs: number[], average: (number | null)[]): ChartData => ({
  timesMs,
  lines: [{ average, minimum: [], maximum: [], samples: [] }],
});

const drawn = (...hosts: ChartData[]) =>
  onGrid(hosts, { fromMs: 0, toMs: 4_000 }, 4).lines.map(({ average }) => average);

it('hosts with different intervals get the same columns', () => {
  expect(drawn(host([0, 4_000], [0, 40]), host([900, 1_100, 2_000], [10, 20, 30]))).toEqual([
    [0, 10, 20, 30, 40],
    [null, 15, 30, null, null],
  ]);
});

it('a gap stays a gap', () => {
  expect(drawn(host([0, 2_000, 4_000], [5, null, 7]))).toEqual([[5, null, null, null, 7]]);
});

it('a host without samples has no line', () => {
  expect(drawn(host([], []))).toEqual([[null, null, null, null, null]]);
});
