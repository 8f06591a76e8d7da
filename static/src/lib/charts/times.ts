/** Formats times for charts and time fields, in the user's time zone or in UTC. */

import { CLOCK, DAY, SECONDS, utcTime } from '../format';

export { iso } from '../format';

const DAY_MS = 86_400_000;

const clockWithSeconds = new Intl.DateTimeFormat(undefined, SECONDS);
const clock = new Intl.DateTimeFormat(undefined, CLOCK);
const dayAndMonth = new Intl.DateTimeFormat(undefined, DAY);
const monthAndYear = new Intl.DateTimeFormat(undefined, { month: 'short', year: 'numeric' });

/** `18:20:11 UTC`, for use beside a date. */
export function utcClock(instantMs: number): string {
  return utcTime(instantMs).slice(-12);
}

/** The labels of a time axis with a tick every `stepMs`. Midnight is labelled with its day. */
export function axisLabels(instantsMs: readonly number[], stepMs: number): string[] {
  return instantsMs.map((instantMs) => {
    if (stepMs >= 28 * DAY_MS) return monthAndYear.format(instantMs);
    const isMidnight = new Date(instantMs).setHours(0, 0, 0, 0) === instantMs;
    if (stepMs >= DAY_MS || isMidnight) return dayAndMonth.format(instantMs);
    return (stepMs < 60_000 ? clockWithSeconds : clock).format(instantMs);
  });
}

/** Formats a time for an input field, in a form that `fromTyped` parses: `2026-11-20 19:20:11`. */
export function inputValue(instantMs: number): string {
  const offsetMs = new Date(instantMs).getTimezoneOffset() * 60_000;
  return new Date(instantMs - offsetMs).toISOString().slice(0, 19).replace('T', ' ');
}
