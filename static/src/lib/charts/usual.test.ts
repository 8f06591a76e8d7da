import { describe, expect, it } from 'vitest';
import { CHART_NAMES } from '../messages/host-page';
import { chartsOf, plainChart } from './charts';
import { HOUR_MS } from './range';
import { hoursIn, usualPath } from './usual';

const CHARTS = [
  ...chartsOf(['cpu', 'cpu_user', 'memory', 'swap', 'load_1m', 'disk:/'], CHART_NAMES),
  plainChart('figure:queue', 'queue', 'jobs', 'other'),
];
const SPAN = { fromMs: HOUR_MS + 5, toMs: 2 * HOUR_MS + 5 };

describe('the usual range', () => {
  it('is requested in whole hours for CPU, memory, load and custom metrics', () => {
    expect(CHARTS.flatMap((chart) => usualPath('db-1', chart, SPAN) ?? [])).toEqual(
      ['cpu', 'memory', 'load_1m', 'figure%3Aqueue'].map(
        (resource) => `hosts/db-1/usual?from=3600000&to=10800000&resource=${resource}`,
      ),
    );
  });

  it.each([HOUR_MS / 4, 32 * 24 * HOUR_MS + 1])('is not requested for %d ms', (toMs) => {
    const span = { fromMs: 0, toMs };
    expect(CHARTS.flatMap((chart) => usualPath('db-1', chart, span) ?? [])).toEqual([]);
  });

  it('is shown for the hours of the span', () => {
    const hours = [0, 1, 2, 3].map((i) => ({ timestamp_ms: i * HOUR_MS, low: i, high: 9 }));
    expect(hoursIn(hours, SPAN).map(({ low }) => low)).toEqual([1, 2]);
  });
});
