/** Reads the detail message, which has everything that the server knows about one host. */

import type { Analysis as SentAnalysis, Detail as SentDetail, MetricValue } from '../generated';

/**
 * A sample with the levels that the analyzer gave it. `resources` has the level of each resource,
 * and may be empty. `cpu_percentage` is absent if a third-party client sent only the CPU's level.
 */
export type Analysis = Omit<SentAnalysis, 'cpu_percentage'> &
  Partial<Pick<SentAnalysis, 'cpu_percentage'>> &
  Required<Pick<SentAnalysis, 'resources'>>;

/** A host's detail, with defaults for the fields that the server omits while they are unknown. */
export type Detail = Omit<SentDetail, 'analysis'> &
  Required<
    Pick<SentDetail, 'received_ms' | 'clock_offset_ms' | 'late_samples' | 'dropped_samples'>
  > & { readonly analysis: Analysis };

/** Fills in the defaults. Returns `null` for a host that the server does not know. */
export function readDetail(sent: SentDetail): Detail | null {
  if (sent.analysis === null) return null;
  return {
    received_ms: sent.server_time_ms,
    clock_offset_ms: 0,
    late_samples: 0,
    dropped_samples: 0,
    ...sent,
    analysis: { resources: [], ...sent.analysis },
  };
}

/**
 * Copies the unchanged lists of items (containers, services and so on) from the previous detail,
 * because the server sends only the lists that changed.
 */
export function withLists(before: Detail | null | undefined, next: Detail | null): Detail | null {
  if (next?.list_kinds === undefined) return next;
  const known = [...(next.lists ?? []), ...(before?.lists ?? [])];
  const lists = next.list_kinds.flatMap(
    (kind) => known.find(({ list }) => list.kind === kind) ?? [],
  );
  // Reuse the array if nothing changed, so that the panels are not rendered again.
  const old = before?.lists ?? [];
  const isSame = old.length === lists.length && lists.every((hostList, i) => hostList === old[i]);
  return { ...next, lists: isSame ? old : lists };
}

/** The time between samples of a host, which may send several in one message. */
export function sampleIntervalMs(detail: Detail | null | undefined): number | undefined {
  return detail?.sample_interval_ms ?? detail?.analysis.interval_ms;
}

/** The current value of any metric of a host. */
export function metricOf(detail: Detail | null | undefined, name: string): MetricValue | undefined {
  const sources = [detail, ...(detail?.lists ?? [])].map((one) => one?.metrics ?? {});
  return sources.find((metrics) => Object.hasOwn(metrics, name))?.[name];
}

/** Smaller clock offsets are ignored, because they cannot be told from network delay. */
const MIN_CLOCK_OFFSET_MS = 1_000;

/** How far the host's clock is ahead of the server's. */
export function clockOffsetOf(detail: Detail | null | undefined): number {
  const offsetMs = detail?.clock_offset_ms ?? 0;
  return Math.abs(offsetMs) > MIN_CLOCK_OFFSET_MS ? offsetMs : 0;
}
