import { describe, expect, it } from 'vitest';
import { CHART_NAMES } from '../messages/host-page';
import { chartsOf, plainChart } from './charts';
import { valueRange } from './plot-options';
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

  it('is not requested for more than 32 days', () => {
    const span = { fromMs: 0, toMs: 32 * 24 * HOUR_MS + 1 };
    expect(CHARTS.flatMap((chart) => usualPath('db-1', chart, span) ?? [])).toEqual([]);
  });

  it('is shown for the hours of the span', () => {
    const hours = [0, 1, 2, 3].map((i) => ({ timestamp_ms: i * HOUR_MS, low: i, high: 9 }));
    expect(hoursIn(hours, SPAN).map(({ low }) => low)).toEqual([1, 2]);
  });

  it('fits into the chart, also below zero', () => {
    const [bottom, top] = valueRange('plain', 1, 2, [{ timestamp_ms: 0, low: -10, high: 20 }]);
    expect([bottom, top]).toEqual([-11, 22]);
    expect(valueRange('plain', 0, 0)).toEqual([0, 1]);
  });
});
