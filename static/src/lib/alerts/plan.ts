/**
 * Validates the schedule in the silence form, and converts it to the fields of a request. The
 * functions have no side effects.
 */

import { inputValue } from '../charts/times';
import type { NewSilence, Repeat, Weekday } from '../generated';
import { MAX_SILENCE_MS } from '../generated/constants';
import { PROBLEMS } from '../messages/schedule';
import { unreadableTime } from '../messages/times';
import { fromTyped } from '../typed-time';

export const WEEKDAYS: readonly Weekday[] = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];
export const REPEATS = ['never', 'daily', 'weekly', 'monthly'] as const;

/** The end of a silence “until morning”. */
export const MORNING = '07:00';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;
const SHORTEST_MONTH_DAYS = 28;

export interface Plan {
  isLater: boolean;
  /** The start time as the user typed it. */
  begin: string;
  repeat: (typeof REPEATS)[number];
  days: Weekday[];
  dayOfMonth: number | null;
  /** The day on which the last occurrence begins, as `2027-01-31`; empty for no end. */
  lastDay: string;
  isMaintenance: boolean;
  notice: string;
}

export type Planned = Pick<NewSilence, 'from_ms' | 'repeat' | 'maintenance' | 'notice'>;

/** The form's defaults. Maintenance begins at the next full hour, and other silences begin now. */
export function newPlan(nowMs: number, isMaintenance: boolean): Plan {
  const begin = `${inputValue(nowMs + HOUR_MS).slice(0, 13)}:00`;
  const once = { repeat: 'never' as const, days: [], dayOfMonth: null, lastDay: '' };
  return { isLater: isMaintenance, begin, ...once, isMaintenance, notice: '' };
}

/** When the silence starts; `null` if the typed time is unreadable. */
export const beginOf = (plan: Plan, nowMs: number): number | null =>
  plan.isLater ? fromTyped(plan.begin, nowMs, 'next') : nowMs;

/**
 * The length of a silence that ends at the typed time `end`, or an error message. A time without a
 * date means its first occurrence after the start.
 */
export function lengthUntil(end: string, plan: Plan, nowMs: number): number | string {
  const fromMs = beginOf(plan, nowMs) ?? nowMs;
  const untilMs = fromTyped(end, nowMs, fromMs);
  if (untilMs === null) return unreadableTime(end, 'next');
  if (untilMs <= fromMs) return PROBLEMS.endsBeforeStart;
  if (untilMs - fromMs > MAX_SILENCE_MS) return PROBLEMS.overLimit(MAX_SILENCE_MS / DAY_MS);
  // The server's “now” can be slightly earlier than ours, and the end must not read 06:59.
  return Math.min(Math.round(untilMs - fromMs) + (plan.isLater ? 0 : 1_000), MAX_SILENCE_MS);
}

/** The default days for a repeating silence: the weekday and the day of the month of its start. */
export function firstDays(plan: Plan, nowMs: number): Pick<Plan, 'days' | 'dayOfMonth'> {
  const date = new Date(beginOf(plan, nowMs) ?? nowMs);
  const days = WEEKDAYS.filter((_, index) => index === (date.getDay() + 6) % 7);
  return { days, dayOfMonth: date.getDate() };
}

export const localZone = () => new Intl.DateTimeFormat().resolvedOptions().timeZone;

/** Returns the fields of the request, or an error message that says what to correct. */
export function planned(plan: Plan, forMs: number, nowMs: number): Planned | string {
  const fromMs = beginOf(plan, nowMs);
  if (fromMs === null) return unreadableTime(plan.begin, 'next');
  // Users type no seconds, so the current minute does not count as past.
  if (fromMs <= nowMs - MINUTE_MS) return PROBLEMS.past;
  const repeat = plan.repeat === 'never' ? undefined : repeatOf(plan, fromMs, forMs);
  if (typeof repeat === 'string') return repeat;
  const notice = plan.notice.trim();
  return {
    ...(plan.isLater && { from_ms: fromMs }),
    ...(repeat && { repeat }),
    ...(plan.isMaintenance && { maintenance: true, ...(notice && { notice }) }),
  };
}

function repeatOf(plan: Plan, fromMs: number, forMs: number): Repeat | string {
  const isMonthly = plan.repeat === 'monthly';
  const days = WEEKDAYS.filter((day) => plan.repeat === 'daily' || plan.days.includes(day));
  if (!isMonthly && days.length === 0) return PROBLEMS.noDay;
  const periodMs = (isMonthly ? SHORTEST_MONTH_DAYS : shortestGap(days)) * DAY_MS;
  if (forMs >= periodMs) return PROBLEMS.tooLong(periodMs / HOUR_MS);
  const repeat = {
    ...(isMonthly ? { day_of_month: plan.dayOfMonth ?? 1 } : { days }),
    zone: localZone(),
  };
  if (plan.lastDay === '') return repeat;
  const lastMs = fromTyped(plan.lastDay + inputValue(fromMs).slice(10), fromMs);
  if (lastMs === null || lastMs < fromMs - MINUTE_MS) return PROBLEMS.endsEarly;
  // `until_ms` ends the series even in the middle of an occurrence. For a silence that begins now,
  // the server's start time is slightly later than `fromMs`, so add a minute to keep the last
  // occurrence whole.
  return { ...repeat, until_ms: lastMs + forMs + (plan.isLater ? 0 : MINUTE_MS) };
}

function shortestGap(days: readonly Weekday[]): number {
  const numbers = days.map((day) => WEEKDAYS.indexOf(day));
  return Math.min(...numbers.map((day, at) => (numbers[at + 1] ?? (numbers[0] ?? 0) + 7) - day));
}
