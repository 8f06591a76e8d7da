/**
 * Maps the resources that alerts and rules name to the series that charts draw. The functions have
 * no side effects.
 */

import { readMetric, STATE_COLUMN } from '../metrics';

/** The resource names under which an alert or a rule can refer to `series`, most specific first. */
export function resourcesFor(series: string): string[] {
  if (series === 'load_1m') return [series, 'load'];
  if (series === 'cpu_iowait') return [series, 'iowait'];
  const { kind, item = '', column } = readMetric(series);
  if (kind === 'failed') return [series, `service:${item}`];
  return column === STATE_COLUMN || (kind === 'network' && column !== undefined)
    ? [series, `${kind}:${item}`]
    : [series];
}

/**
 * Some metrics are not stored in history, and so have no chart. Each entry has a pattern for such
 * metrics, and the resource whose chart is shown instead.
 */
const STAND_INS: readonly (readonly [RegExp, string])[] = [
  [/^disk_(?:free|used|total)(:.+)/, 'disk$1'],
  [/^inodes_(?:used|total)(:.+)/, 'inodes$1'],
  [/^device(:.+):\w+$/, 'busy$1'],
  [/^(memory|swap)_\w+_bytes$/, '$1'],
  [/^load_\d+m$/, 'load'],
  [/^core:.+/, 'cpu'],
  [/^process:.+:(cpu|memory)$/, '$1'],
];

/** Whether the chart of `series` is the right one for an alert about `resource`. */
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
