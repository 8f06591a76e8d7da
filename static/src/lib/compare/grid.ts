/**
 * Resamples the lines of several hosts, each with its own timestamps, onto one time axis. The
 * functions have no side effects.
 */

import type { ChartData } from '../charts/chart-data';
import type { Span } from '../charts/range';

/** Samples are mostly a second apart, so narrower columns would show nothing more. */
const MIN_STEP_MS = 500;

/**
 * Resamples each host's line to about `columns` columns. The columns are at multiples of the step,
 * so that lines keep their shape while the span advances. Minimum and maximum are left out, because
 * a min-max band for each of up to eight hosts would hide the lines.
 */
export function onGrid(hosts: readonly ChartData[], span: Span, columns: number): ChartData {
  const stepMs = Math.max(MIN_STEP_MS, Math.ceil((span.toMs - span.fromMs) / columns));
  const timesMs: number[] = [];
  for (let atMs = span.fromMs - (span.fromMs % stepMs); atMs < span.toMs + stepMs; atMs += stepMs) {
    timesMs.push(atMs);
  }
  const none = timesMs.map(() => null);
  const lines = hosts.map((host) => ({
    average: resampled(host, timesMs, stepMs),
    minimum: none,
    maximum: none,
    samples: [],
  }));
  return { timesMs, lines };
}

/** The mean of the points in each column. A column without points is interpolated. */
function resampled(
  { timesMs, lines }: ChartData,
  gridMs: readonly number[],
  stepMs: number,
): (number | null)[] {
  const values = lines[0]?.average ?? [];
  const timeOf = (point: number) => timesMs[point] ?? NaN;
  let next = 0;
  return gridMs.map((atMs) => {
    let [total, count] = [0, 0];
    for (; timeOf(next) < atMs + stepMs / 2; next += 1) {
      const value = values[next] ?? null;
      if (value === null || timeOf(next) < atMs - stepMs / 2) continue;
      total += value;
      count += 1;
    }
    if (count > 0) return total / count;
    const [before = null, after = null] = [values[next - 1], values[next]];
    if (before === null || after === null) return null;
    const share = (atMs - timeOf(next - 1)) / (timeOf(next) - timeOf(next - 1));
    return before + (after - before) * share;
  });
}
