import { describe, expect, it } from 'vitest';
import { joined, joinedSparse, nearest, peakMs, stepped, summarised } from './chart-data';
import type { HistoryResponse, HistorySeries } from './history';
import { sampleOf, type TailSample } from './live-tail';

const ofAverages = (...average: (number | null)[]): HistorySeries => ({
  minimum: average.map((value) => (value === null ? null : value - 1)),
  average,
  maximum: average.map((value) => (value === null ? null : value + 1)),
  samples: average.map((value) => (value === null ? 0 : 10)),
});

const responseOf = (
  series: Record<string, HistorySeries>,
  more: Partial<HistoryResponse> = {},
): HistoryResponse => {
  const columns = Object.values(series)[0]?.average.length ?? 0;
  return {
    fromMs: 0,
    toMs: columns * 10_000,
    stepMs: 10_000,
    tier: '10s',
    timestampsMs: Array.from({ length: columns }, (_, i) => i * 10_000),
    series: new Map(Object.entries(series)),
    ...more,
  };
};

const sample = (timestampMs: number, values: Record<string, number>): TailSample => ({
  timestampMs,
  values: new Map(Object.entries(values)),
});

const CPU = [['cpu']];

/** Three columns of single samples. */
const rawResponse = (stepMs: number): HistoryResponse =>
  responseOf(
    { cpu: ofAverages(5, 99, 6) },
    { tier: 'raw', stepMs, toMs: 3 * stepMs, timestampsMs: [0, stepMs, 2 * stepMs] },
  );

describe('history', () => {
  it('is drawn in the middle of its columns, with gaps as gaps', () => {
    const { timesMs, lines } = joined(CPU, responseOf({ cpu: ofAverages(5, null, 7) }), [], 1_000);
    expect(timesMs).toEqual([5_000, 15_000, 25_000]);
    expect(lines[0]?.average).toEqual([5, null, 7]);
    expect(lines[0]?.minimum).toEqual([4, null, 6]);
    expect(lines[0]?.maximum).toEqual([6, null, 8]);
  });

  it('has no gaps where samples are a little further apart than its columns', () => {
    const response = responseOf({ cpu: ofAverages(1, 2, null, 3, 4, null, 5, 6, null, 7) });
    expect(joined(CPU, response, [], 1_000).lines[0]?.average).toEqual([1, 2, 3, 4, 5, 6, 7]);
  });

  it('ends now: a last column that has just begun is drawn further left', () => {
    const response = responseOf({ cpu: ofAverages(5, 6) }, { toMs: 14_000 });
    expect(joined(CPU, response, [], 1_000).timesMs).toEqual([5_000, 12_000]);
  });

  it('of single seconds is drawn at those seconds', () => {
    expect(joined(CPU, rawResponse(1_000), [], 1_500).timesMs).toEqual([0, 1_000, 2_000]);
  });

  it('of single samples in wider columns is drawn in their middle', () => {
    expect(joined(CPU, rawResponse(4_000), [], 1_500).timesMs).toEqual([2_000, 6_000, 10_000]);
  });

  it('of a host with a long interval is drawn inside a shorter range', () => {
    const range = { tier: 'raw', stepMs: 60_000, fromMs: 40_000, toMs: 50_000 };
    const response = responseOf({ cpu: ofAverages(5) }, range);
    expect(joined(CPU, response, [], 90_000).timesMs).toEqual([45_000]);
  });

  it('of several resources is their sum', () => {
    const response = responseOf({ a: ofAverages(5, null, null), b: ofAverages(1, 2, null) });
    const [line] = joined([['a', 'b']], response, [sample(40_000, { a: 1 })], 1_000).lines;
    expect(line?.average).toEqual([6, 2, null, 1]);
    expect(line?.maximum).toEqual([6, 3, null, 1]);
  });

  it('of several resources at full resolution is exact', () => {
    const one = (value: number): HistorySeries => ({ ...ofAverages(value), samples: [1] });
    const [line] = joined([['a', 'b']], responseOf({ a: one(5), b: one(1) }), [], 1_000).lines;
    expect([line?.minimum, line?.maximum]).toEqual([[6], [6]]);
  });
});

describe('the live tail', () => {
  it('begins where history ends', () => {
    const response = responseOf({ cpu: ofAverages(5, 6, null, null) });
    const tail = [11_000, 15_000, 16_000, 17_000].map((at) => sample(at, { cpu: at / 1_000 }));
    const { timesMs, lines } = joined(CPU, response, tail, 1_000);
    expect(timesMs).toEqual([5_000, 15_000, 16_000, 17_000]);
    expect(lines[0]?.average).toEqual([5, 6, 16, 17]);
  });

  it('neither repeats the last second of history nor leaves a gap after it', () => {
    const timesAfter = (...instantsMs: number[]) => {
      const tail = instantsMs.map((at) => sample(at, { cpu: 6 }));
      return joined(CPU, rawResponse(1_000), tail, 1_500).timesMs.slice(2);
    };
    expect(timesAfter(2_900, 3_900)).toEqual([2_000, 3_900]);
    expect(timesAfter(3_900)).toEqual([2_000, 3_900]);
  });

  it('is drawn alone without history', () => {
    const tail = [1_000, 2_000].map((at) => sample(at, { cpu: 3 }));
    expect(joined(CPU, undefined, tail, 1_000).timesMs).toEqual([1_000, 2_000]);
  });

  it('has gaps where samples are missing, also after history', () => {
    const response = responseOf({ cpu: ofAverages(5) });
    const tail = [30_000, 31_000, 34_000].map((at) => sample(at, { cpu: 3 }));
    const { timesMs, lines } = joined(CPU, response, tail, 1_000);
    expect(timesMs).toEqual([5_000, 17_500, 30_000, 31_000, 32_500, 34_000]);
    expect(lines[0]?.average).toEqual([5, null, 3, 3, null, 3]);
  });

  it('has a gap only in the line that was not sent', () => {
    const tail = [sample(1_000, { cpu: 3, swap: 4 }), sample(2_000, { cpu: 3 })];
    const { lines } = joined([['cpu'], ['swap']], undefined, tail, 1_000);
    expect(lines[1]?.average).toEqual([4, null]);
  });
});

describe('a summary', () => {
  const columns = joined(
    CPU,
    responseOf({ cpu: ofAverages(5, null, 8) }),
    [sample(30_000, { cpu: 20 })],
    1_000,
  );

  it('weights columns by their samples', () => {
    expect(summarised(columns, 0, { fromMs: 0, toMs: 40_000 })).toEqual({
      latest: 20,
      minimum: 4,
      average: (50 + 80 + 20) / 21,
      maximum: 20,
    });
  });

  it('has extremes of a sum that the sum has surely reached', () => {
    const busy = { minimum: [10], average: [20], maximum: [90], samples: [10] };
    const sum = joined([['a', 'b']], responseOf({ a: busy, b: ofAverages(2) }), [], 1_000);
    expect(summarised(sum, 0, { fromMs: 0, toMs: 40_000 })).toEqual({
      ...{ latest: 22, average: 22 },
      ...{ minimum: 10 + 3, maximum: 90 + 1 },
    });
  });

  it('covers only its span', () => {
    expect(summarised(columns, 0, { fromMs: 0, toMs: 10_000 })?.latest).toBe(5);
    expect(summarised(columns, 0, { fromMs: 10_000, toMs: 20_000 })).toBeNull();
  });
});

describe('the cursor', () => {
  it('is at the nearest column', () => {
    expect(nearest([], 5)).toBe(-1);
    expect(nearest([10, 20, 40], -5)).toBe(0);
    expect(nearest([10, 20, 40], 29)).toBe(1);
    expect(nearest([10, 20, 40], 31)).toBe(2);
    expect(nearest([10, 20, 40], 500)).toBe(2);
  });

  it('skips gaps and stays inside the span', () => {
    const columns = joined(CPU, responseOf({ cpu: ofAverages(5, null, 7, 8) }), [], 1_000);
    const span = { fromMs: 0, toMs: 30_000 };
    expect(stepped(columns, 5_000, 1, span)).toBe(25_000);
    expect(stepped(columns, 25_000, 1, span)).toBe(25_000);
    expect(stepped(columns, 25_000, -10, span)).toBe(5_000);
    expect(stepped(columns, 0, 1, { fromMs: 50_000, toMs: 60_000 })).toBeUndefined();
  });
});

describe('the data of a script', () => {
  const averages = (history: (number | null)[], tail: TailSample[] = []) => {
    const timestampsMs = history.map((_, i) => i * 10);
    const series = new Map([['figure:a', ofAverages(...history)]]);
    const response = { fromMs: 0, toMs: 1_000, stepMs: 10, tier: '10s', timestampsMs, series };
    return joinedSparse('figure:a', response, tail).lines[0]?.average;
  };

  it('connects values that come at a steady pace, in history and live', () => {
    expect(averages([1, null, null, 2, null, null, 3], [sampleOf(95, 'figure:a', 4)])).toEqual([
      1, 2, 3, 4,
    ]);
  });

  it('follows the period of a list, and begins with the value before the range', () => {
    const values = { ...ofAverages(1, null, 2), every_ms: 100, previous: [-50, 7] as const };
    const series = new Map([['a:b:c', values]]);
    const response = {
      fromMs: 0,
      toMs: 1_000,
      stepMs: 10,
      tier: '10s',
      timestampsMs: [0, 10, 20],
      series,
    };
    const tail = [sampleOf(300, 'a:b:c', 3), sampleOf(700, 'a:b:c', 4)];
    expect(joinedSparse('a:b:c', response, tail).lines[0]?.average).toEqual([7, 1, 2, 3, null, 4]);
  });

  it('has a gap where the script paused', () => {
    expect(averages([1, 2, 3, null, null, null, 4, 5])).toEqual([1, 2, 3, null, 4, 5]);
  });

  it('may have one value, or none', () => {
    expect(averages([null, 1])).toEqual([1]);
    expect(averages([null])).toEqual([]);
  });
});

describe('a host that samples less often than once a column', () => {
  /** Returns the line for samples in the given columns, each of which is 10 s wide. */
  function lineOf(columns: number[], maxGapMs: number) {
    const all = Array.from({ length: 40 }, (_, i) => (columns.includes(i) ? i : null));
    return joined(CPU, responseOf({ cpu: ofAverages(...all) }), [], maxGapMs).lines[0]?.average;
  }

  it('has no gap between two of its samples, nor before the first', () => {
    expect(lineOf([4, 10], 90_000)).toEqual([4, 10]);
    expect(lineOf([0, 1, 3, 4, 6], 22_500)).toEqual([0, 1, 3, 4, 6]);
  });

  it('has a gap where one sample is missing', () => {
    const gap = Array<null>(11).fill(null);
    expect(lineOf([0, 6, 18, 24], 90_000)).toEqual([0, 6, ...gap, 18, 24]);
  });

  it('has no gap either where its interval was another than now', () => {
    expect(lineOf([0, 6, 12, 18, 19, 20, 22], 1_500)).toEqual([0, 6, 12, 18, 19, 20, null, 22]);
  });
});

describe('the peak of a chart', () => {
  const line = (...maximum: (number | null)[]) => ({
    minimum: [],
    average: [],
    maximum,
    samples: [],
  });
  const data = { timesMs: [0, 10, 20, 30], lines: [line(99, null, 8, 6), line(0, null, 1, 5)] };
  const span = { fromMs: 5, toMs: 30 };

  it('is the highest value in the range, or the highest sum of a stack', () => {
    expect([peakMs(data, span, false), peakMs(data, span, true)]).toEqual([20, 30]);
  });
});
