/** Builds the link from an alert to its charts. The functions have no side effects. */

import { between, rangeQuery, type RangeQuery } from '../charts/range';
import type { AlertEntry } from '../generated';
import { ALERT_MINUTES_MS } from '../generated/constants';
import { CHECK, CUT_OFF, isRealHost, LIST } from './kinds';
import { historyLink, subjectLink } from './list';
import { latestEpisode } from './recurrence';

const MINUTE_MS = 60_000;
const MIN_MARGIN_MS = 5 * MINUTE_MS;
const MAX_MARGIN_MS = 12 * 3_600_000;

/** The range of a host's charts that shows an alert and some time around it. */
export function chartRange({ since_ms, cleared_ms }: AlertEntry, serverNowMs: number): RangeQuery {
  // Round up to a whole minute, so that the link does not change with every tick.
  const nowMs = Math.ceil(serverNowMs / MINUTE_MS) * MINUTE_MS;
  const endMs = cleared_ms ?? nowMs;
  const share = (endMs - since_ms) / 4;
  const marginMs = Math.min(MAX_MARGIN_MS, Math.max(MIN_MARGIN_MS, share));
  // History keeps every sample of the minutes around an alert's start. For an old alert, only a
  // range within those minutes still shows single samples.
  const keptMs = since_ms + ALERT_MINUTES_MS;
  const latestMs = endMs <= keptMs ? Math.min(nowMs, keptMs) : nowMs;
  const toMs = Math.max(since_ms + MINUTE_MS, Math.min(latestMs, endMs + marginMs));
  const range = between(Math.max(0, since_ms - marginMs), toMs);
  return range === null ? {} : rangeQuery(range);
}

/**
 * The link to the chart at the start of the alert's latest episode. An alert about the hub has no
 * chart, and links to its earlier alerts instead.
 */
export function chartLink(entry: AlertEntry, serverNowMs: number): string {
  const alert = latestEpisode(entry);
  const { host, since_ms, resource = '' } = alert;
  const moment = isRealHost(host) && {
    at: String(since_ms),
    resource: resource === CUT_OFF ? `${LIST}:${CHECK}` : resource,
  };
  return subjectLink(alert, { ...chartRange(alert, serverNowMs), ...moment }) ?? historyLink(alert);
}
