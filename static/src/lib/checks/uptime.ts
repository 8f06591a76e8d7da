/** The periods of uptime, the shapes of its bars, and the addresses of its reports. Pure. */

import type { Period } from '../generated/Period';
import type { Times } from '../generated/Times';

export const PERIODS = ['24h', '7d', '30d', '365d'] as const satisfies Period[];

/** A check or a host. */
export type Subject = { readonly check: string } | { readonly host: string };

export function uptimePath(subject: Subject): string {
  return 'check' in subject
    ? `checks/${encodeURIComponent(subject.check)}/uptime`
    : `hosts/${encodeURIComponent(subject.host)}/uptime`;
}

/** Without a subject, the report has all checks and hosts. */
export function csvPath(report: 'uptime' | 'outages', period: Period, subject?: Subject): string {
  return `${report}?${new URLSearchParams({ period, ...subject, format: 'csv' }).toString()}`;
}

/** The parts of a bar, from its bottom. */
export const PARTS = ['up', 'maintenance', 'unknown', 'down'] as const;
export type Part = (typeof PARTS)[number];

export const timeIn = (times: Times, part: Part): number => times[`${part}_ms`];

export const lengthOf = (times: Times): number =>
  PARTS.reduce((sum, part) => sum + timeIn(times, part), 0);

/** The room of one bar with its gap, and the height of the tallest, in units of the drawing. */
export const BAR = { step: 10, height: 32 } as const;

const BAR_WIDTH = 8;

/** A bar with any time down is this much taller: an outage of a second shows, also without colours. */
const DOWN_EXTRA = 8;

/** Maintenance has stripes, and unknown time is a stub, so that neither needs its colour. */
const STRIPE = 2;

/** An SVG path for each part of all `bars`. A part's height is its share of the bar's time. */
export function barPaths(bars: readonly Times[]): Record<Part, string> {
  const paths = { up: '', maintenance: '', unknown: '', down: '' };
  bars.forEach((times, index) => {
    const left = index * BAR.step + (BAR.step - BAR_WIDTH) / 2;
    const draw = (part: Part, bottom: number, height: number) => {
      const [y, up] = [bottom, height].map((value) => Number(value.toFixed(1)));
      if (up) paths[part] += `M${left} ${y ?? 0}v${-up}h${BAR_WIDTH}v${up}z`;
    };
    const length = lengthOf(times);
    const heightOf = (part: Part) =>
      length === 0 ? 0 : ((BAR.height - DOWN_EXTRA) * timeIn(times, part)) / length;
    const [up, maintenance] = [heightOf('up'), heightOf('maintenance')];
    draw('up', BAR.height, up);
    for (let above = 0; above < maintenance; above += 2 * STRIPE) {
      draw('maintenance', BAR.height - up - above, Math.min(STRIPE, maintenance - above));
    }
    // A bar with next to nothing known must not be a gap.
    const isUnknown = up + maintenance < STRIPE && (times.unknown_ms > 0 || length === 0);
    if (isUnknown) draw('unknown', BAR.height, STRIPE);
    if (times.down_ms > 0) {
      const height = DOWN_EXTRA + heightOf('down');
      draw('down', height, height);
    }
  });
  return paths;
}
