/** Formats the values in charts with their units. */

import * as format from '../format';
import type { Unit } from './charts';

/** `54.0 °C` */
export function celsius(degrees: number): string {
  return `${format.number(degrees, 1)}\u00a0°C`;
}

const FORMATS: Readonly<Record<Unit, (value: number, symbol?: string) => string>> = {
  percentage: format.percentage,
  load: format.load,
  rate: format.rate,
  operations: format.perSecond,
  celsius,
  plain: (value, symbol) =>
    symbol === 'ms' ? format.milliseconds(value) : format.amount(value, symbol),
};

export function formatValue(unit: Unit, value: number, symbol?: string): string {
  return FORMATS[unit](value, symbol);
}

const COMPACT = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 4 });

/** Drops a trailing `.0`: `2.0 MB/s` becomes `2 MB/s`, and `2.05 MB/s` stays. */
const round = (text: string) => text.replace(/\.0(?!\d)/, '');

/** The formats for a chart's axis, which has little space and round values. */
const SHORT_FORMATS: Readonly<Record<Unit, (value: number, symbol?: string) => string>> = {
  percentage: (value) => `${value}%`,
  load: (value) => String(value),
  rate: (value) => round(format.rate(value)),
  operations: (value) => round(format.perSecond(value)),
  celsius: (value) => `${value}°`,
  plain: (value, symbol) =>
    symbol || Math.abs(value) < 1 ? round(format.amount(value, symbol)) : COMPACT.format(value),
};

export function formatAxisValue(unit: Unit, value: number, symbol?: string): string {
  return SHORT_FORMATS[unit](value, symbol);
}
