/** The metrics by which hosts can be compared. Pure. */

import { sortByName } from '../fleet/names';
import { COMMON_METRIC_NAMES } from '../messages/compare';
import { metricName } from '../messages/metrics';
import { isMetricName } from '../metrics';

export interface ComparedMetric {
  /** Its name in the address; but for the sums of the network, that of its metric. */
  readonly id: string;
  readonly name: string;
}

const COMMON = new Map<string, string>(Object.entries(COMMON_METRIC_NAMES));

/** More entries would make the menu slow. The address can name any other. */
const MAX_LISTED = 2_000;

/** The metric in an address; the CPU for a text that is none, unless a host has `sent` it. */
export function comparedMetricOf(id = '', sent: ReadonlySet<string> = new Set()): ComparedMetric {
  const name = COMMON.get(id) ?? (isMetricName(id) || sent.has(id) ? metricName(id) : undefined);
  return name === undefined ? comparedMetricOf('cpu') : { id, name };
}

export const COMMON_METRICS: readonly ComparedMetric[] = [...COMMON.keys()].map((id) =>
  comparedMetricOf(id),
);

/** The other metrics to offer: the `chosen` one, and those that the hosts have sent. */
export function otherMetrics(chosen: string, sent: ReadonlySet<string>): string[] {
  const others = [...new Set([chosen, ...sent])].filter((name) => !COMMON.has(name));
  return sortByName(others.slice(0, MAX_LISTED), (name) => name);
}

/** The series of one host whose sum is the figure. Other interfaces count the `duplicates`, too. */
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
