/** Chooses the charts and time ranges that explain an alert. The functions have no side effects. */

import {
  chartsOf,
  interfaceChartsOf,
  otherChartsOf,
  resourcesOf,
  type Chart,
} from '../charts/charts';
import { HOUR_MS, parseRange, reaching, spanAt, type Span, type TimeRange } from '../charts/range';
import type { AlertEntry, HostList, StoredSeries } from '../generated';
import { chartsOfItem, itemOfResource } from '../lists/item-charts';
import { CHART_NAMES } from '../messages/host-page';
import { metricName } from '../messages/metrics';
import { familyUnit } from '../metrics';
import { isAbout } from './colour';
import { chartRange } from './chart-link';
import { latestEpisode } from './recurrence';

const MINUTE_MS = 60_000;
const MAX_ITEM_CHARTS = 3;

/** An older alert would need a live range of a week or more, and fill only a small part of it. */
const MAX_LIVE_MS = 16 * HOUR_MS;

/** The time from an alert's start to the end of its latest episode, with a margin on each side. */
export function spanOfAlert(alert: AlertEntry, nowMs: number): Span {
  // The span of an active alert grows in steps, because each change reloads what is shown for it.
  const stepMs = nowMs - alert.since_ms < MAX_LIVE_MS ? 10 * MINUTE_MS : HOUR_MS;
  const untilMs = (Math.floor(nowMs / stepMs) + 1) * stepMs;
  const whole = { ...latestEpisode(alert), since_ms: alert.since_ms };
  return spanAt(parseRange(chartRange(whole, untilMs)), untilMs);
}

/** The range of an alert's charts, which is live until the alert's span has ended. */
export function rangeOfAlert(alert: AlertEntry, nowMs: number): TimeRange {
  const { fromMs, toMs } = spanOfAlert(alert, nowMs);
  const ageMs = nowMs - alert.since_ms;
  if (toMs <= nowMs || ageMs >= MAX_LIVE_MS) return { kind: 'between', fromMs, toMs };
  // The presets are far apart, so keep the shorter one until the alert nearly fills it.
  return reaching(0.75 * ageMs);
}

/**
 * Chooses the charts for an alert's page. A failed item, such as a container, gets its first few
 * charts. Other alerts get the chart of their metric, or else the charts of CPU and memory.
 */
export function chartsOfAlert(
  alert: AlertEntry,
  liveUnits: ReadonlyMap<string, string>,
  lists: readonly HostList[],
  stored: readonly StoredSeries[],
): Chart[] {
  const units = new Map([
    ...stored.map(({ resource, unit }) => [resource, unit ?? familyUnit(resource)] as const),
    ...liveUnits,
  ]);
  const series = [...units.keys()];
  const item = itemOfResource(alert.resource ?? '', lists);
  const itemCharts = item === undefined ? [] : chartsOfItem(item, lists, stored);
  // Skip empty charts: a container that crashes at its start has no CPU or memory values.
  const filled = itemCharts.filter((chart) => resourcesOf(chart).some((one) => units.has(one)));
  if (alert.kind === 'failed' && filled.length > 0) return filled.slice(0, MAX_ITEM_CHARTS);

  const hostCharts = chartsOf(series, CHART_NAMES);
  const alertChart = [
    ...itemCharts,
    ...interfaceChartsOf(series, CHART_NAMES),
    ...hostCharts,
    ...otherChartsOf(units, hostCharts, metricName),
  ].find((chart) => resourcesOf(chart).some((one) => isAbout(alert, one)));
  return alertChart ? [alertChart] : hostCharts.filter(({ id }) => id === 'cpu' || id === 'memory');
}

/** An SVG path with one unit of width for each value, and a height of 1. `null` is a gap. */
export function pathOf(values: readonly (number | null)[]): string {
  const known = values.filter((value) => value !== null);
  const [low, high] = [Math.min(...known), Math.max(...known)];
  return values
    .map((value, at) => {
      if (value === null) return '';
      const y = high > low ? (high - value) / (high - low) : 0.5;
      const point = `${at + 0.5} ${Number(y.toFixed(3))}`;
      // `h0` draws a dot for a value between two gaps.
      return typeof values[at - 1] === 'number' ? `L${point}` : `M${point}h0`;
    })
    .join('');
}
