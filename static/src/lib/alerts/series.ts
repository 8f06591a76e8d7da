/** Connects the resources of alerts and rules with the series of charts. Pure. */

import { readMetric, STATE_COLUMN } from '../metrics';

/** Every name that an alert or a rule about a series can have, the most exact first. */
export function resourcesFor(series: string): string[] {
  if (series === 'load_1m') return [series, 'load'];
  if (series === 'cpu_iowait') return [series, 'iowait'];
  const { kind, item = '', column } = readMetric(series);
  if (kind === 'failed') return [series, `service:${item}`];
  return column === STATE_COLUMN || (kind === 'network' && column !== undefined)
    ? [series, `${kind}:${item}`]
    : [series];
}

/** Metrics without history, and the resource whose chart comes closest to each. */
const STAND_INS: readonly (readonly [RegExp, string])[] = [
  [/^disk_(?:free|used|total)(:.+)/, 'disk$1'],
  [/^inodes_(?:used|total)(:.+)/, 'inodes$1'],
  [/^device(:.+):\w+$/, 'busy$1'],
  [/^(memory|swap)_\w+_bytes$/, '$1'],
  [/^load_\d+m$/, 'load'],
  [/^core:.+/, 'cpu'],
  [/^process:.+:(cpu|memory)$/, '$1'],
];

/** Whether the chart of `series` shows what an alert about `resource` is about. */
export function shows(series: string, resource: string): boolean {
  const names = resourcesFor(series);
  if (resource === 'temperature') return series.startsWith('temperature:');
  return (
    names.includes(resource) ||
    STAND_INS.some(
      ([form, other]) => form.test(resource) && names.includes(resource.replace(form, other)),
    )
  );
}
