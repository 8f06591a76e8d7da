/**
 * Defines the periods of uptime, draws its bars, and builds the API paths of its reports. The
 * functions have no side effects.
 */

import type { Outage, Period, PeriodUptime, Times, Uptime } from '../generated';

export const PERIODS = ['24h', '7d', '30d', '365d'] as const satisfies Period[];

/** A check or a host. */
export type UptimeSubject = { readonly check: string } | { readonly host: string };

export function uptimePath(subject: UptimeSubject): string {
  return 'check' in subject
    ? `checks/${encodeURIComponent(subject.check)}/uptime`
    : `hosts/${encodeURIComponent(subject.host)}/uptime`;
}

/** The API path of a CSV report. Without a subject, the report covers all checks and hosts. */
export function csvPath(
  report: 'uptime' | 'outages',
  time: { period: Period } | { month: string },
  subject?: UptimeSubject,
): string {
  return `${report}?${new URLSearchParams({ ...time, ...subject, format: 'csv' }).toString()}`;
}

/** The parts of a bar, from its bottom. */
export const PARTS = ['up', 'maintenance', 'unknown', 'down'] as const;
export type BarPart = (typeof PARTS)[number];

export const timeIn = (times: Times, part: BarPart): number => times[`${part}_ms`];

export const lengthOf = (times: Times): number =>
  PARTS.reduce((sum, part) => sum + timeIn(times, part), 0);

/** The times of a bar that consists entirely of `part`, with a length of 1 ms. */
export const wholly = (part: BarPart): Times => ({
  ...{ up_ms: 0, down_ms: 0, unknown_ms: 0, maintenance_ms: 0 },
  [`${part}_ms`]: 1,
});

export const runningOutage = ({ outages: [newest] }: Uptime): Outage | undefined =>
  newest?.until_ms === undefined ? newest : undefined;

/** The times of a period, in which an outage that is still running is counted up to `nowMs`. */
export function upToNow(uptime: Uptime, { period, total }: PeriodUptime, nowMs: number): Times {
  const whole = uptime.periods.find((one) => one.period === period);
  if (whole === undefined || runningOutage(uptime) === undefined) return total;
  return { ...total, down_ms: total.down_ms + nowMs - (whole.from_ms + lengthOf(whole.total)) };
}

/** The uptime of a period. `firstMs` is set if the period was cut to begin at the first result. */
export type RecordedUptime = PeriodUptime & { readonly firstMs?: number };

/**
 * The periods worth showing: those that history covers fully, and the next longer one, cut to begin
 * at the first result. Still longer periods are left out, because they would show the same data.
 */
export function recorded({ periods, first_ms: firstMs }: Uptime): RecordedUptime[] {
  if (firstMs === undefined) return [];
  const whole = periods.filter(({ from_ms }) => from_ms >= firstMs);
  const begun = periods[whole.length];
  if (begun === undefined) return whole;
  const { from_ms, step_ms, total } = begun;
  const without = (times: Times, earlierMs: number): Times => ({
    ...times,
    unknown_ms: Math.max(0, times.unknown_ms - earlierMs),
  });
  const skipped = Math.floor((firstMs - from_ms) / step_ms);
  const fromMs = from_ms + skipped * step_ms;
  const bars = begun.bars.slice(skipped).map((bar, i) => without(bar, i ? 0 : firstMs - fromMs));
  const cut = { from_ms: fromMs, total: without(total, firstMs - from_ms), bars, firstMs };
  return [...whole, { ...begun, ...cut }];
}

/** The width of one bar including its gap, and the maximum height, in SVG units. */
export const BAR = { step: 10, height: 32 } as const;

/** A bar with any downtime is this much taller, so that one second of it shows without colours. */
const DOWN_EXTRA = 8;

/**
 * The height of a stripe. Maintenance is drawn as stripes, and unknown time as a stub of this
 * height, so that both can be recognised without colours.
 */
const STRIPE = 2;

/**
 * Returns one SVG path for each part across all `bars`, and one for the unused `slots` to their
 * left. A part's height is its share of the bar's time.
 */
export function barPaths(bars: readonly Times[], slots = bars.length) {
  const paths = { free: '', up: '', maintenance: '', unknown: '', down: '' };
  // The SVG is stretched to its container. With few slots, one SVG unit is many pixels wide, so
  // make the gap smaller.
  const gap = Math.min(3, slots / 10);
  const width = BAR.step - gap;
  Array.from({ length: slots }, (_, slot) => bars[slot - slots + bars.length]).forEach(
    (times, slot) => {
      const left = slot * BAR.step + gap / 2;
      const draw = (part: BarPart | 'free', bottom: number, height: number) => {
        const [y, up] = [bottom, height].map((value) => Number(value.toFixed(1)));
        if (up) paths[part] += `M${left} ${y ?? 0}v${-up}h${width}v${up}z`;
      };
      if (times === undefined) {
        draw('free', BAR.height, BAR.height - DOWN_EXTRA);
        return;
      }
      const length = lengthOf(times);
      const heightOf = (part: BarPart) =>
        length === 0 ? 0 : ((BAR.height - DOWN_EXTRA) * timeIn(times, part)) / length;
      const [up, maintenance] = [heightOf('up'), heightOf('maintenance')];
      draw('up', BAR.height, up);
      for (let above = 0; above < maintenance; above += 2 * STRIPE) {
        draw('maintenance', BAR.height - up - above, Math.min(STRIPE, maintenance - above));
      }
      // Draw a stub for a bar that is almost entirely unknown, so that it does not look like a gap.
      const isUnknown = up + maintenance < STRIPE && (times.unknown_ms > 0 || length === 0);
      if (isUnknown) draw('unknown', BAR.height, STRIPE);
      if (times.down_ms > 0) {
        const height = DOWN_EXTRA + heightOf('down');
        draw('down', height, height);
      }
    },
  );
  return paths;
}
