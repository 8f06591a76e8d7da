/**
 * Looks up the current value of an alert's metric. The alert itself has only the value from its
 * last message.
 */

import { metricOf } from '../fleet/detail';
import type { Fleet } from '../fleet/fleet.svelte';
import * as format from '../format';
import type { AlertEntry } from '../generated';
import { CURRENT_VALUE } from '../messages/alerts';
import { partsOf } from './kinds';

/**
 * Returns a text such as `now 41%`. It is empty when the dashboard has no fresh value. Reactive.
 */
export function currentValue(alert: AlertEntry, fleet: Fleet, serverNowMs: number): string {
  const { host, resource = '', cleared_ms } = alert;
  const index = fleet.indexOf(host);
  if (cleared_ms !== undefined || index === undefined || fleet.version === 0) return '';
  if (!fleet.canDetectLateness || fleet.store.freshness(index, serverNowMs) !== 'fresh') return '';
  const describe = (value = NaN, write = format.wholePercentage, template = CURRENT_VALUE.now) =>
    Number.isNaN(value) ? '' : template(write(value));

  const { columns } = fleet.store;
  if (resource === 'temperature') return describe(columns.temperature[index], format.temperature);
  if (resource === 'cpu' || resource === 'memory' || resource === 'swap') {
    return describe(columns[resource][index]);
  }
  const [family, mountPoint] = partsOf(resource);
  if (family !== 'disk') {
    const metric = alert.kind === 'failed' ? undefined : metricOf(fleet.detail(host), resource);
    return metric === undefined ? '' : CURRENT_VALUE.now(format.amount(metric.value, metric.unit));
  }
  // Only a host's page has the values of each disk. Other views have only the fullest disk.
  const disk = fleet.detail(host)?.analysis.disks?.find((one) => one.mount_point === mountPoint);
  return disk === undefined
    ? describe(columns.disk[index], format.wholePercentage, CURRENT_VALUE.fullestNow)
    : describe((100 * disk.used_bytes) / disk.total_bytes);
}
