/** Requests the usual range of a metric, hour by hour, for the band in its chart. */

import { MEMORY_PARTS, type Chart } from './charts';
import { HOUR_MS, type Span } from './range';

/** One hour as the server sends it: see docs/reference/routes.md. */
export interface UsualHour {
  readonly timestamp_ms: number;
  readonly low: number;
  readonly high: number;
}

export interface Usual {
  readonly hours: readonly UsualHour[];
}

/** The server rejects longer spans, in which single hours would be too narrow to see. */
const MAX_SPAN_MS = 32 * 24 * HOUR_MS;

/** In a shorter span, the band of one hour would be just a background. */
const MIN_SPAN_MS = HOUR_MS / 3;

const WITH_BAND: readonly string[] = ['cpu', 'memory', 'load_1m'];

/**
 * The API path for the usual range of a chart's first line; `null` if the chart has no such band.
 * The span is rounded to whole hours, so that the path rarely changes while a range advances.
 */
export function usualPath(host: string, chart: Chart, span: Span): string | null {
  const resource = chart.lines[0]?.parts[0] ?? '';
  if (chart.id === MEMORY_PARTS || span.toMs - span.fromMs < MIN_SPAN_MS) return null;
  if (chart.unit !== 'plain' && !WITH_BAND.includes(resource)) return null;
  const from = Math.max(0, Math.floor(span.fromMs / HOUR_MS) * HOUR_MS);
  const to = Math.ceil(span.toMs / HOUR_MS) * HOUR_MS;
  if (to - from > MAX_SPAN_MS) return null;
  const name = resource.includes(',') ? 'metric' : 'resource';
  const search = new URLSearchParams({ from: String(from), to: String(to), [name]: resource });
  return `hosts/${encodeURIComponent(host)}/usual?${search.toString()}`;
}

/** The hours that overlap a span. */
export function hoursIn(hours: readonly UsualHour[], { fromMs, toMs }: Span): UsualHour[] {
  return hours.filter(({ timestamp_ms }) => timestamp_ms < toMs && timestamp_ms + HOUR_MS > fromMs);
}
