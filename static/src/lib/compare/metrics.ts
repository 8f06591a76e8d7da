/** Lists the metrics by which hosts can be compared. The functions have no side effects. */

import { sortByName } from '../fleet/names';
import { COMMON_METRIC_NAMES } from '../messages/compare';
import { metricName } from '../messages/metrics';
import { isMetricName } from '../metrics';

export interface ComparedMetric {
  /**
   * The id in the URL: the metric's name, or `received` or `transmitted` for the total traffic of
   * all network interfaces.
   */
  readonly id: string;
  readonly name: string;
}

const COMMON = new Map<string, string>(Object.entries(COMMON_METRIC_NAMES));

/**
 * The maximum number of metrics in the menu; more would make it slow. The URL can still name any
 * metric.
 */
const MAX_LISTED = 2_000;

/**
 * Parses the metric in a URL. Falls back to CPU if `id` is neither a valid metric name nor among
 * the names that the hosts have `sent`.
 */
export function comparedMetricOf(id = '', sent: ReadonlySet<string> = new Set()): ComparedMetric {
  const name = COMMON.get(id) ?? (isMetricName(id) || sent.has(id) ? metricName(id) : undefined);
  return name === undefined ? comparedMetricOf('cpu') : { id, name };
}

export const COMMON_METRICS: readonly ComparedMetric[] = [...COMMON.keys()].map((id) =>
  comparedMetricOf(id),
);

/**
 * The menu's entries besides the common metrics: the `chosen` one, and those that the hosts sent.
 */
export function otherMetrics(chosen: string, sent: ReadonlySet<string>): string[] {
  const others = [...new Set([chosen, ...sent])].filter((name) => !COMMON.has(name));
  return sortByName(others.slice(0, MAX_LISTED), (name) => name);
}

/**
 * The series of one host that add up to the compared metric. `duplicates` are left out, because
 * their traffic is also counted by another interface.
 */
export function summands(
  id: string,
  series: readonly string[],
  duplicates: readonly string[],
): string[] {
  if (id !== 'received' && id !== 'transmitted') return [id];
  return series.filter((name) => {
    const [, device = '', direction] = /^network:(.+):(\w+)$/.exec(name) ?? [];
    return direction === id && !duplicates.includes(device);
  });
}
