/**
 * Parses times as people type them, in the browser's time zone. Every time field uses this. The
 * functions have no side effects.
 */

import { MAX_TIME_MS } from './generated/constants';

type Which = 'last' | 'next' | number;

const DAYS: Readonly<Partial<Record<string, number>>> = { yesterday: -1, today: 0, tomorrow: 1 };

const DAY = /^(yesterday|today|tomorrow|\d{4}-\d\d-\d\d)(?:$|t|,? (?:at )?)(.*)$/;
const CLOCK = /^(\d\d?)(?:[:.]?([0-5]\d)(?::([0-5]\d))?)? ?([ap]m)?$/;
const DISTANCE = /^(?:in (.+)|(.+) ago)$/;
const AMOUNT = /(\d+(?:\.\d+)?|an? ) ?([a-z]+) ?/gy;

const UNITS: readonly (readonly [RegExp, number])[] = [
  [/^s(?:ec(?:ond)?s?)?$/, 1_000],
  [/^m(?:in(?:ute)?s?)?$/, 60_000],
  [/^h(?:(?:ou)?rs?)?$/, 3_600_000],
  [/^d(?:ays?)?$/, 86_400_000],
  [/^w(?:eeks?)?$/, 7 * 86_400_000],
];

/**
 * Parses `03:00`, `3:15 pm`, `today 03:00`, `yesterday`, `2026-11-20 03:00`, `10 minutes ago`,
 * `in 1h 30m` or `now`. Returns `null` if the text is not a time.
 *
 * A day without a time means its start. For a time without a day, `which` selects the last
 * occurrence, the next one, or the first one after a given timestamp.
 */
export function fromTyped(text: string, nowMs: number, which: Which = 'last'): number | null {
  const tidy = text.trim().toLowerCase().replace(/\s+/g, ' ');
  const atMs = tidy === 'now' ? nowMs : (relative(tidy, nowMs) ?? absolute(tidy, nowMs, which));
  return atMs !== null && atMs >= 0 && atMs <= MAX_TIME_MS ? atMs : null;
}

function relative(text: string, nowMs: number): number | null {
  const [, ahead, back] = DISTANCE.exec(text) ?? [];
  const amounts = ahead ?? back;
  if (amounts === undefined) return null;
  let [sumMs, read] = [0, 0];
  for (const [whole, count = '', word = ''] of amounts.matchAll(AMOUNT)) {
    const unitMs = UNITS.find(([names]) => names.test(word))?.[1];
    if (unitMs === undefined) return null;
    sumMs += (count.startsWith('a') ? 1 : Number(count)) * unitMs;
    read += whole.length;
  }
  return read === amounts.length ? Math.round(nowMs + (back === undefined ? sumMs : -sumMs)) : null;
}

function absolute(text: string, nowMs: number, which: Which): number | null {
  const [, day, clock = text] = DAY.exec(text) ?? [];
  const match = CLOCK.exec(day === text ? '0' : clock);
  if (match === null) return null;
  const [, hours, minutes = 0, seconds = 0, half] = match;
  if (Number(hours) > (half === undefined ? 23 : 12)) return null;
  const hour = half === undefined ? Number(hours) : (Number(hours) % 12) + (half === 'pm' ? 12 : 0);
  const on = (date: Date, days: number) => {
    const moved = new Date(date.getFullYear(), date.getMonth(), date.getDate() + days, 12);
    return moved.setHours(hour, Number(minutes), Number(seconds), 0);
  };
  const now = new Date(nowMs);
  if (day === undefined) {
    if (typeof which === 'number') {
      const start = new Date(which);
      return on(start, 0) > which ? on(start, 0) : on(start, 1);
    }
    const todayMs = on(now, 0);
    if (which === 'last') return todayMs > nowMs ? on(now, -1) : todayMs;
    // A time in the current minute still counts as today.
    return todayMs <= nowMs - 60_000 ? on(now, 1) : todayMs;
  }
  const days = DAYS[day];
  if (days !== undefined) return on(now, days);
  const date = new Date(`${day}T12:00`);
  // Reject dates such as 30 February, which browsers roll over into March.
  return date.getDate() === Number(day.slice(-2)) && date.getTime() >= 0 ? on(date, 0) : null;
}
