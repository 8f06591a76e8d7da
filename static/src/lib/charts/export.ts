/**
 * Builds the requests that export the history behind a chart as CSV. The functions have no side
 * effects.
 */

import type { CsvRequest } from '../csv';
import { MAX_HISTORY_NAMES } from '../generated/constants';
import type { HistoryResponse } from './history';
import type { Span } from './range';

export type Resolution = Pick<HistoryResponse, 'tier' | 'stepMs'>;

/** Without `host` the requests export all hosts, and without `metrics` all metrics. */
export function exportRequests(
  host: string | undefined,
  metrics: readonly string[] | undefined,
  span: Span,
  { tier, stepMs }: Resolution,
): CsvRequest[] {
  // Round down, because the first column of a chart begins before its range.
  const from = Math.max(0, Math.floor(span.fromMs / stepMs) * stepMs);
  const parameters = { host, tier, from, to: Math.ceil(span.toMs) };
  if (metrics === undefined) return [['export', parameters]];
  return Array.from({ length: Math.ceil(metrics.length / MAX_HISTORY_NAMES) }, (_, part) => {
    const first = part * MAX_HISTORY_NAMES;
    return ['export', { ...parameters, metric: metrics.slice(first, first + MAX_HISTORY_NAMES) }];
  });
}
