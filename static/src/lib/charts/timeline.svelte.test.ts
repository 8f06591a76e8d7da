import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Analysis, Detail } from '../fleet/detail';
import { hostListOf } from '../lists/fixtures';
import { joined } from './chart-data';
import { Timeline } from './timeline.svelte';

const INTERVAL_MS = 1_000;
const MAX_GAP_MS = 1_500;

describe('a timeline', () => {
  let timeline: Timeline;
  let timestampMs: number;
  let lateSamples: number;

  beforeEach(() => {
    vi.useFakeTimers();
    timeline = new Timeline();
    timestampMs = 1_000_000;
    lateSamples = 0;
  });

  afterEach(() => {
    vi.useRealTimers();
  });

  it('has every second of a host that sends every five, and no gap behind history', () => {
    const send = (second: number, between: number[]) => {
      receive(
        { timestamp_ms: second * 1_000, run: 'r', sequence: second, interval_ms: 5_000 },
        {
          sample_interval_ms: 1_000,
          metrics: { cpu: { value: second, unit: '%' } },
          between: between.map((cpu) => ({
            timestamp_ms: cpu * 1_000,
            sequence: cpu,
            values: { cpu },
          })),
        },
      );
    };
    send(5, []);
    send(10, [6, 7, 8, 9]);
    send(10, [6, 7, 8, 9]);
    // The tab was frozen for one message; then the host paused.
    send(17, [16]);
    receive({ timestamp_ms: 21_000, run: 'r', sequence: 18 }, { metrics: {} });
    const cpu = { minimum: [0], average: [0], maximum: [0], samples: [1] };
    const history = {
      fromMs: 0,
      toMs: 5_000,
      stepMs: 1_000,
      tier: 'raw',
      timestampsMs: [0],
      series: new Map([['cpu', cpu]]),
    };
    const { lines } = timeline.dataOf([['cpu']], history, true, MAX_GAP_MS);
    expect(lines[0]?.average).toEqual([0, 5, 6, 7, 8, 9, 10, 16, 17, null, null]);
  });

  it('keeps each value of a script once, and its series after it is gone', () => {
    const metrics = { 'figure:queue': { value: 7, unit: 'jobs' } };
    for (const timestamp_ms of [1, 1, 2]) {
      receive({}, { metrics, figures: [{ name: 'queue', value: 7, timestamp_ms }] });
    }
    receive();
    expect(timeline.units.get('figure:queue')).toBe('jobs');
    expect(timeline.sparseTails.get('figure:queue')).toHaveLength(2);
  });

  it('has the metrics that the server sent, and a series of each that has history', () => {
    receive({}, { metrics: { gpu: { value: 3, unit: '%' }, uptime: { value: 9, unit: 's' } } });
    expect(Object.fromEntries(timeline.tail[0]?.values ?? [])).toEqual({ gpu: 3, uptime: 9 });
    expect(timeline.series).toEqual(['gpu']);
  });

  it('keeps the live values of only those series of a list that are followed', () => {
    for (const value of [1, 2]) {
      const metrics = {
        'container:db:cpu': { value, unit: '%' },
        'container:db:memory': { value, unit: 'B' },
      };
      receive({}, { lists: [hostListOf([], { metrics, timestamp_ms: value })] });
      timeline.recordSeries('container:db:cpu');
    }
    expect(timeline.dataOf([['container:db:cpu']], undefined, true, 0).lines[0]?.average).toEqual([
      1, 2,
    ]);
    expect(timeline.sparseTails.size).toBe(1);
  });

  it('loads history again for a new custom metric, but not for those it began with', () => {
    const generationWith = (...names: string[]) => {
      receive({}, { figures: names.map((name) => ({ name, value: 1, timestamp_ms: 1 })) });
      vi.advanceTimersByTime(60_000);
      timestampMs += INTERVAL_MS;
      receive();
      return timeline.generation;
    };
    expect(generationWith('a')).toBe(0);
    expect(generationWith('a', 'b')).toBe(1);
    expect(generationWith('a', 'b')).toBe(1);
  });

  it('has at most 256 series, and of hundreds of interfaces the busiest', () => {
    const names = [...Array.from({ length: 300 }, (_, i) => `network:veth${i}:received`), 'swap'];
    const metrics = Object.fromEntries(
      names.map((name, i) => [name, { value: i % 300, unit: '' }]),
    );
    receive({}, { metrics });
    expect(timeline.series).toHaveLength(256);
    expect(timeline.series.slice(0, 2)).toEqual(['swap', 'network:veth299:received']);
  });

  function receive(analysis: Partial<Analysis> = {}, more: Partial<Detail> = {}): void {
    const levels = { level: 'LOW', cpu_result: 'LOW' } as const;
    const detail: Detail = {
      ...{ host: 'web-1', server_time_ms: 0, received_ms: 0, clock_offset_ms: 0 },
      ...{
        late_samples: lateSamples,
        dropped_samples: 0,
        metrics: { cpu: { value: 1, unit: '%' } },
      },
      analysis: { host: 'web-1', ...levels, timestamp_ms: timestampMs, resources: [], ...analysis },
      ...more,
    };
    timeline.receive(detail, MAX_GAP_MS);
  }

  /** Lets time pass, with one sample per second. */
  function pass(seconds: number): void {
    for (let i = 0; i < seconds; i += 1) {
      vi.advanceTimersByTime(INTERVAL_MS);
      timestampMs += INTERVAL_MS;
      receive();
    }
  }

  it('loads history again only after many samples without a gap', () => {
    pass(60);
    expect(timeline.generation).toBe(0);
    pass(600);
    expect(timeline.generation).toBe(1);
  });

  it.each([
    ['no gap where only the page missed samples', { sequence: 60 }, [1, 1]],
    ['a gap where the host paused', { sequence: 30 }, [1, null, 1]],
    ['a gap where the tracker was restarted', { sequence: 60, run: 'b' }, [1, null, 1]],
  ])('has %s', (_, later, expected) => {
    const first = { run: 'a', sequence: 0, interval_ms: INTERVAL_MS };
    receive(first);
    timestampMs += 60 * INTERVAL_MS;
    receive({ ...first, ...later });
    expect(joined([['cpu']], undefined, timeline.tail, MAX_GAP_MS).lines[0]?.average).toEqual(
      expected,
    );
  });

  it('keeps the newest lists of processes', () => {
    const processes = [{ pid: 1, name: 'init', cpu_percentage: 1, memory_bytes: 1 }];
    for (let i = 0; i < 200; i += 1) {
      timestampMs += INTERVAL_MS;
      receive({ processes });
    }
    expect(timeline.busySamples).toHaveLength(120);
    expect(timeline.busySamples.at(-1)?.timestamp_ms).toBe(timestampMs);
  });

  it('loads history again after a gap', () => {
    pass(2);
    timestampMs += 5_000;
    pass(1);
    expect(timeline.generation).toBe(0);
    pass(10);
    expect(timeline.generation).toBe(1);
    pass(60);
    expect(timeline.generation).toBe(1);
  });

  it('loads history again while late samples arrive, until all of them are written', () => {
    pass(20);
    for (let i = 0; i < 15; i += 1) {
      lateSamples += 10;
      pass(1);
    }
    const during = timeline.generation;
    expect(during).toBe(2);
    pass(15);
    expect(timeline.generation).toBe(during + 1);
    pass(60);
    expect(timeline.generation).toBe(during + 1);
  });

  it('loads history again when the clock of the host was set back', () => {
    pass(30);
    timestampMs -= 20_000;
    pass(5);
    expect(timeline.generation).toBe(1);
    expect(timeline.tail.at(-1)?.timestampMs).toBe(timestampMs);
    pass(30);
    expect(timeline.generation).toBe(1);
  });
});
