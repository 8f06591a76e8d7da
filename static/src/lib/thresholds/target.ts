/** Describes the target of a threshold: the hosts and the metric that it applies to. */

import type { AlertEntry, Scope } from '../generated';
import { columnPattern, readMetric } from '../metrics';

export type { Scope };

export const ALL: Scope = { kind: 'all' };

export const labelScope = (name: string, value: string): Scope => ({
  kind: 'group',
  hosts: [],
  labels: { [name]: value },
});

/** Parses a scope: `web-1`, `role=web, zone=eu` or `web-*`. An empty text means all hosts. */
export function readScope(typed: string): Scope {
  const text = typed.trim();
  if (text.includes('=')) {
    const labels = text.split(/[,;\s]+(?=[\w./-]+\s*=)/).map((label) => {
      const [name = '', value = ''] = label.split(/\s*=\s*(.*)/s);
      return [name, value] as const;
    });
    return { kind: 'group', hosts: [], labels: Object.fromEntries(labels) };
  }
  if (isPattern(text)) return { kind: 'group', hosts: [text], labels: {} };
  return text === '' ? ALL : { kind: 'host', host: text };
}

export const isPattern = (text: string): boolean => /[*?[{]/.test(text);

export const isDisk = (metric: string): boolean => metric.startsWith('disk:');

/** The metrics and patterns for which a threshold can cover `series`, the most common first. */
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

/** The metrics and patterns for editing an alert's threshold; empty if no threshold raised it. */
export function metricsOfAlert({ kind, resource }: AlertEntry): string[] {
  if ((kind !== 'level' && kind !== 'flapping') || resource === undefined) return [];
  const metric = resource === 'iowait' ? 'cpu_iowait' : resource;
  return [...new Set([metric, ...metricsOfSeries(metric)])];
}

/** Whether the analyzer assigns a level to a metric. */
export const hasLevel = (metric: string): boolean =>
  /^(cpu|memory|swap|disk:(\*|[^*?{]+))$/.test(metric);
