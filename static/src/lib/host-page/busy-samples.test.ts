import { describe, expect, it } from 'vitest';
import { sampleAt, samplesPath, spanAround, type BusySample } from './busy-samples';

const sample = (timestamp_ms: number, cpu_percentage: number): BusySample => ({
  timestamp_ms,
  cpu_percentage,
  processes: [{ pid: 7, name: 'postgres', cpu_percentage, memory_bytes: 4_096 }],
});

describe('the busiest processes of the past', () => {
  it('are requested for a span of whole milliseconds', () => {
    expect(samplesPath('web 1', { fromMs: -0.5, toMs: 2_000.2 })).toBe(
      'hosts/web%201/processes?from=0&to=2001',
    );
  });

  const [MINUTE_MS, DAY_MS] = [60_000, 86_400_000];
  const last = (lengthMs: number) => ({ fromMs: 0, toMs: lengthMs });

  it('are read for at most three days around a moment, whatever the range', () => {
    const atMs = 1_790_000_000_000;
    for (const lengthMs of [10_000, DAY_MS, 7 * DAY_MS, 5_000 * DAY_MS]) {
      const { fromMs, toMs } = spanAround(atMs, last(lengthMs));
      expect(toMs - fromMs).toBeLessThanOrEqual(3 * DAY_MS);
      expect(Math.min(atMs - fromMs, toMs - atMs)).toBeGreaterThanOrEqual(5 * MINUTE_MS);
      expect(spanAround(atMs + 1_000, last(lengthMs))).toEqual({ fromMs, toMs });
    }
  });

  const samples = [sample(0, 5), sample(5 * MINUTE_MS, 90), sample(10 * MINUTE_MS, 50)];

  it('are the nearest in a short range, and none where history has none', () => {
    expect(sampleAt(samples, 2 * MINUTE_MS, last(60 * MINUTE_MS))).toBe(samples[0]);
    expect(sampleAt(samples, 16 * MINUTE_MS, last(60 * MINUTE_MS))).toBeUndefined();
  });

  it('are the busiest at that position of the chart in a long range', () => {
    expect(sampleAt(samples, 0, last(7 * DAY_MS))).toBe(samples[1]);
  });
});
