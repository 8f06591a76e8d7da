/** Defines the texts for scheduled silences, repeating silences and maintenance. */

import * as format from '../format';
import type { Repeat, Weekday } from '../generated';

export const DAYS = {
  mon: 'Mon',
  tue: 'Tue',
  wed: 'Wed',
  thu: 'Thu',
  fri: 'Fri',
  sat: 'Sat',
  sun: 'Sun',
} as const satisfies Record<Weekday, string>;

export const FORM = {
  begin: 'Start',
  now: 'Now',
  later: 'Later',
  time: 'Date and time',
  repeat: 'Repeat',
  repeats: { never: 'Never', daily: 'Every day', weekly: 'Every week', monthly: 'Every month' },
  days: 'On these days',
  dayOfMonth: 'Day of the month',
  shortMonths: 'Shorter months use their last day.',
  lastDay: 'Last day (optional)',
  zone: (zone: string) => `Times are in ${zone}.`,
  maintenance: 'Maintenance: does not count against uptime',
  notice: 'Public notice (optional)',
  noticeHint:
    'Shown on the status page. Your name and the reason are not. If you have several pages, plan it in the settings of the one that should show it.',
  planHeading: 'Plan maintenance',
  plan: 'Schedule',
} as const;

export const PROBLEMS = {
  past: 'A silence cannot start in the past. Choose a later time, or “Now”.',
  endsBeforeStart: 'The silence would end before it starts. Choose a later end.',
  overLimit: (days: number) => `A silence lasts at most ${days} days. Choose an earlier end.`,
  noDay: 'Choose at least one day.',
  tooLong: (hours: number) =>
    `The silence repeats after ${hours}\u00a0h, so it must be shorter than that. Choose a shorter duration or fewer days.`,
  endsEarly: 'The last day is before the first. Choose a later one.',
} as const;

export const LIST = {
  planned: 'Scheduled silences',
  badge: 'Scheduled',
  maintenance: 'Maintenance',
  notice: (notice: string) => `Public notice: ${notice}`,
  begins: (inMs: number, forMs: number) =>
    `starts in ${format.age(Math.max(0, inMs))}, for ${format.age(forMs)}`,
  until: (when: string) => `until ${when}`,
  cancel: 'Cancel',
  cancelOf: (name: string) => `Cancel the scheduled silence of ${name}`,
  endSeries: 'End series',
  endSeriesOf: (name: string) => `End series of silences of ${name}`,
} as const;

/** Says when a silence repeats. It names the time zone only if that differs from `ownZone`. */
export function repeats({ days, day_of_month, zone, until_ms }: Repeat, ownZone: string): string {
  const names = Object.entries(DAYS).flatMap(([day, name]) =>
    days?.some((one) => one === day) ? [name] : [],
  );
  const ofMonth = day_of_month === 31 ? 'month on the last day' : `month on day ${day_of_month}`;
  const ofWeek = names.length === 7 ? 'day' : names.join(', ');
  const where = zone === ownZone ? '' : ` (${zone})`;
  const until = until_ms === undefined ? '' : `, until ${format.localTime(until_ms)}`;
  return `Every ${days === undefined ? ofMonth : ofWeek}${where}${until}`;
}
