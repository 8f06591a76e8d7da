/** Finds the busiest processes of a host at a past moment, from the samples in history. */

import { HOUR_MS, type Span } from '../charts/range';
import type { Process } from '../generated';

/** A sample with its busiest processes: see docs/reference/routes.md. */
export interface BusySample {
  readonly timestamp_ms: number;
  readonly cpu_percentage: number;
  readonly processes: readonly Process[];
}

/** What processes can be sorted by. */
export type ProcessMetric = 'cpu_percentage' | 'memory_bytes';

/** History keeps the processes of only one sample in every five minutes. */
const KEPT_EVERY_MS = 300_000;

/**
 * Samples are loaded in aligned blocks of time, with a margin on each side. A block and each margin
 * are at most this long, because the server accepts a span of at most three days.
 */
const DAY_MS = 24 * HOUR_MS;

/** About half a pixel of a chart, as a fraction of its range. */
const REACH = 1 / 600;

/** How far a sample can be from a moment, and still be drawn at the same pixel. */
function reachMs({ fromMs, toMs }: Span): number {
  return Math.min(DAY_MS, (toMs - fromMs) * REACH);
}

/**
 * The span to load for a moment in a chart. It is aligned, so that nearby moments share a request.
 */
export function spanAround(atMs: number, shown: Span): Span {
  const blockMs = Math.min(DAY_MS, Math.max(HOUR_MS, shown.toMs - shown.fromMs));
  const marginMs = Math.ceil(Math.max(KEPT_EVERY_MS, reachMs(shown)));
  const startMs = Math.floor(atMs / blockMs) * blockMs;
  return { fromMs: startMs - marginMs, toMs: startMs + blockMs + marginMs };
}

export const processesPath = (host: string) => `hosts/${encodeURIComponent(host)}/processes`;

/** The API path for the busiest sample of every five minutes in a span. */
export const samplesPath = (host: string, { fromMs, toMs }: Span) =>
  `${processesPath(host)}?from=${Math.max(0, Math.floor(fromMs))}&to=${Math.ceil(toMs)}`;

/**
 * The sample to show for a moment in a chart. This is the busiest sample at that pixel, because it
 * explains the peak drawn there. If the pixel has no sample, it is the nearest sample within five
 * minutes.
 */
export function sampleAt(
  samples: readonly BusySample[],
  atMs: number,
  shown: Span,
): BusySample | undefined {
  const distance = ({ timestamp_ms }: BusySample) => Math.abs(timestamp_ms - atMs);
  const within = (maxDistanceMs: number) =>
    samples
      .filter((one) => distance(one) <= maxDistanceMs)
      .sort((a, b) => distance(a) - distance(b));
  return (
    within(reachMs(shown)).sort((a, b) => b.cpu_percentage - a.cpu_percentage)[0] ??
    within(KEPT_EVERY_MS)[0]
  );
}
