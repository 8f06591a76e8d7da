/**
 * Decides which alerts a chart marks, and where. Alerts close together share a mark. The functions
 * have no side effects.
 */

import type { Span } from '../charts/range';
import type { AlertEntry } from '../generated';
import { isAbout, levelOfAlert } from './colour';

/** One mark on a chart. `from` and `to` are fractions of the visible range, from 0 to 1. */
export interface Mark {
  readonly from: number;
  readonly to: number;
  /** The alerts that share the mark, earliest first. */
  readonly alerts: readonly AlertEntry[];
  /** The highest level of its alerts. */
  readonly level: AlertEntry['level'];
}

const MIN_WIDTH_PX = 12;
const GAP_PX = 4;

/** Alerts in the range that are about a resource of the chart, or about the host as a whole. */
export function alertsOfChart(
  list: readonly AlertEntry[],
  resources: readonly string[],
  { fromMs, toMs }: Span,
): AlertEntry[] {
  return list.filter(
    (alert) =>
      alert.since_ms < toMs &&
      (alert.cleared_ms ?? Infinity) > fromMs &&
      resources.some((series) => alert.resource === undefined || isAbout(alert, series)),
  );
}

/**
 * Computes the marks for a chart that is `widthPx` wide. An active alert's mark ends at `nowMs`.
 */
export function marksOf(
  list: readonly AlertEntry[],
  { fromMs, toMs }: Span,
  nowMs: number,
  widthPx: number,
): Mark[] {
  if (widthPx <= 0) return [];
  const share = (atMs: number) => Math.min(1, Math.max(0, (atMs - fromMs) / (toMs - fromMs)));
  const marks: Mark[] = [];
  for (const alert of [...list].sort((a, b) => a.since_ms - b.since_ms)) {
    const from = Math.min(share(alert.since_ms), 1 - MIN_WIDTH_PX / widthPx);
    const to = Math.max(share(alert.cleared_ms ?? nowMs), from + MIN_WIDTH_PX / widthPx);
    const last = marks.at(-1);
    if (last === undefined || from > last.to + GAP_PX / widthPx) {
      marks.push({ from, to, alerts: [alert], level: levelOfAlert(alert) });
      continue;
    }
    marks[marks.length - 1] = {
      from: last.from,
      to: Math.max(last.to, to),
      alerts: [...last.alerts, alert],
      level: higher(last.level, levelOfAlert(alert)),
    };
  }
  return marks;
}

function higher(a: AlertEntry['level'], b: AlertEntry['level']): AlertEntry['level'] {
  return [a, b].find((level) => level === 'HIGH') ?? [a, b].find((one) => one === 'MEDIUM') ?? a;
}
