/** The metrics whose limit a chart or an alert offers to change. Pure. */

import type { AlertEntry } from '../generated';
import { columnPattern, readMetric } from '../metrics';

/** The metrics and patterns by which limits can judge `series`, the usual one first. */
export function metricsOfSeries(series: string): string[] {
  const { kind, item = '', column, family } = readMetric(series);
  if (series === 'load_1m') return ['load', series];
  if (kind === 'failed') return [];
  if (kind === 'temperature') return [...new Set(['temperature', series])];
  if (kind === 'network' && column !== undefined) return [`${kind}:${item}`, series, 'network:*'];
  if (kind === 'disk') return [series, 'disk:*', `disk_free:${item}`];
  const isOfItem = family?.item !== undefined && kind !== 'figure';
  const wider = isOfItem
    ? [kind, '*', ...(column ? [column] : [])].join(':')
    : columnPattern(series);
  return wider === undefined || wider === series ? [series] : [series, wider];
}

/** Empty for an alert that no limit has raised. */
export function metricsOfAlert({ kind, resource }: AlertEntry): string[] {
  if ((kind !== 'level' && kind !== 'flapping') || resource === undefined) return [];
  const metric = resource === 'iowait' ? 'cpu_iowait' : resource;
  return [...new Set([metric, ...metricsOfSeries(metric)])];
}

/** Whether the analyzer gives it a level. */
export const hasLevel = (metric: string): boolean =>
  /^(cpu|memory|swap|disk:(\*|[^*?{]+))$/.test(metric);
