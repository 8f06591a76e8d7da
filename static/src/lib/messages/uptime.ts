/** Defines the texts about the uptime of checks and hosts. */

import { lengthOf, timeIn, type BarPart, type RecordedUptime } from '../checks/uptime';
import * as format from '../format';
import type { Outage, Period, Times } from '../generated';
import { moment } from './alerts';
import { withoutStop } from './common';

export const HEADING = 'Uptime';

export const PERIOD_NAMES: Readonly<Record<Period, { short: string; long: string }>> = {
  '24h': { short: '24 h', long: '24 hours' },
  '7d': { short: '7 d', long: '7 days' },
  '30d': { short: '30 d', long: '30 days' },
  '365d': { short: '365 d', long: '365 days' },
};

export const PERIODS_LABEL = 'Period of uptime';

export const column = (period: Period) => `Uptime ${PERIOD_NAMES[period].short}`;

export const lastPeriod = (period: Period) => `Last ${PERIOD_NAMES[period].long}`;

export const periodName = ({ period, firstMs }: RecordedUptime) =>
  firstMs === undefined ? PERIOD_NAMES[period].long : 'All time';

export const ago = ({ period, firstMs }: RecordedUptime, nowMs: number) =>
  `${firstMs === undefined ? PERIOD_NAMES[period].long : format.age(nowMs - firstMs)} ago`;

export const NOW = 'now';

export const PART_NAMES: Readonly<Record<BarPart, string>> = {
  up: 'Up',
  down: 'Down',
  unknown: 'Unknown',
  maintenance: 'Maintenance',
};

/** The parts of a bar, in the order in which texts name them. */
export const NAMED_PARTS = Object.keys(PART_NAMES) as BarPart[];

export const UNKNOWN = 'unknown';

/** `99.98%`, rounded down. It gains a decimal with 1, 10 and 100 hours of data. */
export function percent({ percent: value, up_ms, down_ms }: Times): string {
  if (value === undefined) return UNKNOWN;
  const step = 10 ** [1, 10, 100].filter((hours) => up_ms + down_ms < hours * 3_600_000).length;
  const thousandths = Math.min(Math.round(value * 1_000), down_ms > 0 ? 99_999 : Infinity);
  return `${(thousandths - (thousandths % step)) / 1_000}%`;
}

/** `99.5%: up 29 min, down 9 s` */
export function summary(times: Times): string {
  const parts = NAMED_PARTS.filter((part) => timeIn(times, part) > 0)
    .map((part) => `${PART_NAMES[part].toLowerCase()} ${format.length(timeIn(times, part))}`)
    .join(', ');
  return times.percent === undefined ? parts || UNKNOWN : `${percent(times)}: ${parts}`;
}

/**
 * `5 min of data` if up and down time cover clearly less than the whole period; otherwise empty.
 */
export function coverage(total: Times): string {
  const countedMs = total.up_ms + total.down_ms;
  return countedMs > 0 && countedMs < 0.95 * lengthOf(total)
    ? `${format.age(countedMs)} of data`
    : '';
}

/** The start and end of a bar: `03:00 – 03:30`. */
export function barTime(uptime: RecordedUptime, index: number, nowMs: number): string {
  const fromMs = uptime.from_ms + index * uptime.step_ms;
  const untilMs = fromMs + uptime.step_ms;
  const until = untilMs > nowMs ? NOW : moment(untilMs, nowMs);
  return `${moment(Math.max(fromMs, uptime.firstMs ?? 0), nowMs)} – ${until}`;
}

export const barsLabel = (name: string, period: Period) =>
  `Uptime of ${name} in the last ${PERIOD_NAMES[period].long}`;

export const MEANING = 'Unknown time and maintenance count as neither up nor down.';

export const CSV = {
  menu: 'Options for Uptime',
  lastMonth: 'last month’s uptime',
  uptime: (period: Period) => `uptime (${PERIOD_NAMES[period].long})`,
  outages: (period: Period) => `outages (${PERIOD_NAMES[period].long})`,
} as const;

export const NO_HISTORY = 'History is off on this server, so there is no uptime.';
export const NO_RECORD = 'No uptime has been recorded yet.';
export const LOADING = 'Loading…';

export const failed = (message: string | undefined) =>
  `The uptime could not be loaded: ${withoutStop(message ?? 'the server cannot be reached')}.`;

export const MONTHS = {
  heading: 'By month',
  month: 'Month',
  running: 'so far',
  incomplete: 'incomplete data',
  name: (month: string) =>
    new Date(month).toLocaleDateString('en', { month: 'long', year: 'numeric', timeZone: 'UTC' }),
  downloadOf: (month: string) => `Download the outages of ${month} as CSV`,
  zone: (zone: string) => `Months begin at midnight in the hub’s time zone, now ${zone}.`,
} as const;

export const OUTAGES = {
  heading: 'Outages',
  caption: 'Outages in the last 365 days, newest first',
  began: 'Started',
  lasted: 'Duration',
  cause: 'Cause',
  locations: (hosts: readonly string[]) => `from ${hosts.join(', ')}`,
  none: 'No outages',
  length: ({ from_ms, until_ms }: Outage, nowMs: number) =>
    until_ms === undefined
      ? `${format.length(nowMs - from_ms)} so far`
      : format.length(until_ms - from_ms),
  showAll: (count: number) => `Show all ${format.count(count)}`,
  omitted: (count: number) =>
    `${format.count(count)} older ${count === 1 ? 'outage is' : 'outages are'} only in the CSV file.`,
} as const;
