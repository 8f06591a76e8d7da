/** The words of the uptime of checks and hosts. */

import { lengthOf, timeIn, type Part } from '../checks/uptime';
import * as format from '../format';
import type { Outage } from '../generated/Outage';
import type { Period } from '../generated/Period';
import type { PeriodUptime } from '../generated/PeriodUptime';
import type { Times } from '../generated/Times';
import { moment } from './alerts';
import { withoutStop } from './common';

export const HEADING = 'Uptime';

export const PERIOD_WORDS: Readonly<Record<Period, { short: string; long: string }>> = {
  '24h': { short: '24 h', long: '24 hours' },
  '7d': { short: '7 d', long: '7 days' },
  '30d': { short: '30 d', long: '30 days' },
  '365d': { short: '365 d', long: '365 days' },
};

export const PERIODS_LABEL = 'Period of uptime';

export const inPeriod = (period: Period) => `Uptime in ${PERIOD_WORDS[period].long}`;

export const ago = (period: Period) => `${PERIOD_WORDS[period].long} ago`;
export const NOW = 'now';

export const PART_WORDS: Readonly<Record<Part, string>> = {
  up: 'Up',
  down: 'Down',
  unknown: 'Unknown',
  maintenance: 'Maintenance',
};

/** In the order in which they are named. */
export const NAMED_PARTS = Object.keys(PART_WORDS) as Part[];

export const UNKNOWN = 'unknown';
export const NO_TIME = 'none';

/** `99.987%`, as the server rounded it down. Only a time without an outage has `100%`. */
export function percent({ percent: value, down_ms }: Times): string {
  if (value === undefined) return UNKNOWN;
  return `${down_ms > 0 ? Math.min(value, 99.999) : value}%`;
}

/** `12 s`, `90 min`, `2.5 h` */
export function length(milliseconds: number): string {
  return milliseconds < 60_000 ? format.age(milliseconds) : format.seconds(milliseconds / 1_000);
}

/** `99.5%: up 29.9 min, down 9 s` */
export function summary(times: Times): string {
  const parts = NAMED_PARTS.filter((part) => timeIn(times, part) > 0)
    .map((part) => `${PART_WORDS[part].toLowerCase()} ${length(timeIn(times, part))}`)
    .join(', ');
  return times.percent === undefined ? parts || UNKNOWN : `${percent(times)}: ${parts}`;
}

/** The period of a percentage: `in 24 h`, or `5 min of 24 h` when clearly less of it counts. */
export function during({ period, total }: Pick<PeriodUptime, 'period' | 'total'>): string {
  const countedMs = total.up_ms + total.down_ms;
  const isPart = countedMs > 0 && countedMs < 0.95 * lengthOf(total);
  return `${isPart ? `${format.age(countedMs)} of` : 'in'} ${PERIOD_WORDS[period].short}`;
}

/** From when to when a bar is: `03:00 – 03:30`. */
export function barTime({ from_ms, step_ms }: PeriodUptime, index: number, nowMs: number): string {
  const fromMs = from_ms + index * step_ms;
  const untilMs = fromMs + step_ms;
  return `${moment(fromMs, nowMs)} – ${untilMs > nowMs ? NOW : moment(untilMs, nowMs)}`;
}

export const barsLabel = (name: string, period: Period) =>
  `${inPeriod(period)} of ${name}, by time`;

export const MEANING = {
  check: 'Time that is unknown or in maintenance counts as neither up nor down.',
  host: 'The host is up while it takes samples. Time that is unknown or in maintenance counts as neither up nor down.',
} as const;

export const CSV = {
  label: (period: Period) => `CSV of ${PERIOD_WORDS[period].long}:`,
  uptime: 'uptime',
  outages: 'outages',
} as const;

export const NO_HISTORY = 'History is off on this server, so there is no uptime.';
export const NO_RECORD = 'There is no record of uptime yet.';
export const LOADING = 'Loading…';

export const failed = (sentence: string | undefined) =>
  `The uptime could not be loaded: ${withoutStop(sentence ?? 'the server cannot be reached')}.`;

export const OUTAGES = {
  heading: 'Outages',
  caption: 'Outages in 365 days, the newest first',
  began: 'Began',
  lasted: 'Lasted',
  cause: 'Cause',
  places: 'Failed at',
  none: 'No outage is recorded in 365 days.',
  length: ({ from_ms, until_ms }: Outage, nowMs: number) =>
    until_ms === undefined ? `${length(nowMs - from_ms)} so far` : length(until_ms - from_ms),
  showAll: (count: number) => `Show all ${format.count(count)}`,
  omitted: (count: number) =>
    `${format.count(count)} older ${count === 1 ? 'outage is' : 'outages are'} only in the CSV file.`,
} as const;
