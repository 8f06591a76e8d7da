/** Formats the values in charts with their units. */

import * as format from '../format';
import type { Summary } from './chart-data';
import type { Chart } from './charts';

const SYMBOLS = { percentage: '%', load: '', rate: 'B/s', operations: '/s', celsius: '°C' };

type WithUnit = Pick<Chart, 'unit' | 'symbol'>;

export const symbolOf = ({ unit, symbol = '' }: WithUnit): string =>
  unit === 'plain' ? symbol : SYMBOLS[unit];

/** Returns a function that writes every value of a chart's legend with the same precision. */
export function legendFormat(
  chart: WithUnit,
  summaries: readonly (Summary | null | undefined)[],
): (value: number | null | undefined) => string {
  const values = summaries.flatMap((one) => (one ? [one.minimum, one.average, one.maximum] : []));
  const write = chart.unit === 'load' ? format.load : format.alike(values, symbolOf(chart));
  return (value) => write(value ?? NaN);
}

const COMPACT = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 4 });

/** Formats a round value for a chart's axis, which has little space: `2 MB/s`, `40°`, `12K`. */
export function formatAxisValue(chart: WithUnit, value: number): string {
  const symbol = symbolOf(chart);
  if (chart.unit === 'celsius') return `${value}°`;
  if (symbol === '' && Math.abs(value) >= 1) return COMPACT.format(value);
  return format.amount(value, symbol).replace(/\.0(?!\d)/, '');
}
