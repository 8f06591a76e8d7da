/**
 * Chooses the processes that explain an alert, from the samples of the time while it lasted. The
 * functions have no side effects.
 */

import { HOUR_MS, type Span } from '../charts/range';
import type { AlertEntry, Process } from '../generated';
import { DEVIATION_HOURS } from '../generated/constants';
import { sampleAt, type BusySample, type ProcessMetric } from '../host-page/busy-samples';
import { latestEpisode } from './recurrence';

/** The most time to search, because each day has 288 samples with all their processes. */
const MAX_SEARCH_MS = 24 * HOUR_MS;

/**
 * An alert stays open for a while after the usage has dropped. A sample with less than this share
 * of the alert's usage is from that time, and does not show the problem.
 */
const MIN_SHARE = 0.8;

/** The metric of processes that explains a resource or a chart; `undefined` if none does. */
export function processMetricOf(resource = ''): ProcessMetric | undefined {
  if (/^(memory|swap)|:(memory|oom_kills)(:|$)/.test(resource)) return 'memory_bytes';
  return /^(cpu|core:|load|iowait|temperature)|:cpu(:|$)/.test(resource)
    ? 'cpu_percentage'
    : undefined;
}

/**
 * The alert with the start of its evidence. A metric that differs from earlier days is noticed only
 * after some hours, and those are the ones that explain it.
 */
export const withLeadTime = (alert: AlertEntry): AlertEntry =>
  alert.kind === 'unusual' && alert.item
    ? { ...alert, since_ms: alert.since_ms - DEVIATION_HOURS * HOUR_MS }
    : alert;

/** Whether a time is in the alert's latest episode. */
function lastsAt(alert: AlertEntry, atMs: number): boolean {
  const { since_ms, cleared_ms = Infinity } = latestEpisode(alert);
  return atMs >= since_ms && atMs < cleared_ms;
}

/**
 * The span to load for an alert, on a host whose newest sample is from `newestMs`. Of a long
 * episode this is the last day if `sampleOfAlert` looks for a peak, and otherwise the first day.
 */
export function searchSpan(alert: AlertEntry, newestMs: number): Span {
  // Round up, so that the request for an active alert does not change with every sample.
  const roundedMs = Math.ceil(newestMs / HOUR_MS) * HOUR_MS;
  const { since_ms, cleared_ms = roundedMs } = latestEpisode(alert);
  const toMs = Math.max(since_ms + 1, cleared_ms);
  return processMetricOf(alert.resource)
    ? { fromMs: Math.max(since_ms, toMs - MAX_SEARCH_MS), toMs }
    : { fromMs: since_ms, toMs: Math.min(toMs, since_ms + MAX_SEARCH_MS) };
}

/**
 * The few processes that the observer recorded with the alert. The update that ends an episode
 * replaces them with those of the recovered host, so they then do not count.
 */
export const recordedProcesses = ({ details, progress }: AlertEntry): readonly Process[] =>
  (progress?.recurrence?.ended_ms === undefined ? details?.processes : undefined) ?? [];

const memoryOf = (processes: readonly Process[]) =>
  processes.reduce((sum, { memory_bytes }) => sum + memory_bytes, 0);

/**
 * The sample of the alert's latest episode with the most CPU or memory usage, or the first one if
 * the alert is about something else.
 */
export function sampleOfAlert(
  samples: readonly BusySample[],
  alert: AlertEntry,
): BusySample | undefined {
  const metric = processMetricOf(alert.resource);
  const isMemory = metric === 'memory_bytes';
  const rank = ({ timestamp_ms, cpu_percentage, processes }: BusySample) =>
    isMemory ? memoryOf(processes) : metric ? cpu_percentage || 0 : -timestamp_ms;
  const [best] = samples
    .filter(({ timestamp_ms }) => lastsAt(alert, timestamp_ms))
    .sort((a, b) => rank(b) - rank(a));
  if (best === undefined || metric === undefined) return best;
  const cpu = alert.resource === 'cpu' ? (alert.percentage ?? 0) : 0;
  const usage = isMemory ? memoryOf(recordedProcesses(alert)) : cpu;
  return rank(best) >= MIN_SHARE * usage ? best : undefined;
}

/** An alert that lasts at the moment `atMs`, but not at the time of `sample`. */
export const missedAlert = (sample: BusySample, atMs: number, alerts: readonly AlertEntry[]) =>
  alerts.find((alert) => lastsAt(alert, atMs) && !lastsAt(alert, sample.timestamp_ms));

/** Like `sampleAt`, but for a moment during alerts it prefers a sample from the same alerts. */
export function sampleOfMoment(
  samples: readonly BusySample[],
  atMs: number,
  shown: Span,
  alerts: readonly AlertEntry[],
): BusySample | undefined {
  const lasting = alerts.filter((alert) => lastsAt(alert, atMs));
  const during = samples.filter((sample) => !missedAlert(sample, atMs, lasting));
  return sampleAt(during, atMs, shown) ?? sampleAt(samples, atMs, shown);
}
