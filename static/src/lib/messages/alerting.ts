/** Describes the health of the observer and of its notification channels. */

import * as format from '../format';
import type { Alerting, ChannelStatus } from '../generated';
import type { HealthStatus } from './status';

export interface AlertingProblem {
  readonly summary: string;
  readonly why: string;
}

/** A notice names up to this many failing channels. Beyond that it only counts them. */
const MAX_NAMED = 2;

export const DETAILS = 'Details';

const isFailing = (channel: ChannelStatus) => channel.failing_since_ms !== undefined;

/** Why notifications may not arrive; `null` if alerting works, or its state is unknown. */
export function alertingProblem(alerting: Alerting, nowMs: number): AlertingProblem | null {
  const { state, last_sign_ms, targets } = alerting;
  if (state === 'off') {
    const since =
      last_sign_ms === undefined ? '' : ` since ${format.recentTime(last_sign_ms, nowMs)}`;
    return { summary: 'Alerting is off.', why: `The observer has sent no heartbeat${since}.` };
  }
  const failing = state === 'on' ? targets.filter(isFailing) : [];
  const errors = state === 'on' ? (alerting.mistakes ?? []) : [];
  const summary = errors.map(({ settings }) => `The ${settings} file has an error.`);
  const why = errors.map(({ cause, effect }) => `${cause ? `${cause}. ` : ''}${effect}.`);
  if (failing.length > 0) {
    const names =
      failing.length > MAX_NAMED
        ? `${failing.length} channels`
        : failing.map(({ name }) => name).join(' and ');
    summary.push(`Notifications to ${names} keep failing.`);
    if (failing.length === targets.length) why.push('Nobody is notified.');
  }
  return summary.length > 0 ? { summary: summary.join(' '), why: why.join(' ') } : null;
}

export function observerCondition({ state }: Alerting): HealthStatus {
  if (state === 'on') return { health: 'good', text: 'on' };
  return state === 'off' ? { health: 'bad', text: 'off' } : { health: 'unknown', text: 'unknown' };
}

/** The health of a notification channel, which is known only while the observer is running. */
export function channelCondition(channel: ChannelStatus, { state }: Alerting): HealthStatus {
  const { last_success_ms = -1, last_failure_ms = -1 } = channel;
  if (state !== 'on') return { health: 'unknown', text: 'unknown' };
  if (isFailing(channel)) return { health: 'bad', text: 'keeps failing' };
  if (last_failure_ms > last_success_ms) return { health: 'waiting', text: 'last attempt failed' };
  return last_success_ms < 0
    ? { health: 'unknown', text: 'no alert sent yet' }
    : { health: 'good', text: 'delivered' };
}

/** The lines below a channel on the hub's status view. */
export function channelFacts(channel: ChannelStatus, nowMs: number): string[] {
  const { kind, last_success_ms, last_failure_ms, last_failure } = channel;
  const time = (atMs?: number) => (atMs === undefined ? 'none' : format.recentTime(atMs, nowMs));
  return [
    `Type: ${kind}`,
    `Last success: ${time(last_success_ms)}`,
    `Last failure: ${[time(last_failure_ms), last_failure].filter(Boolean).join(', ')}`,
  ];
}

export const CHANNELS = {
  heading: 'Notification channels',
  none: 'No notification channel is set up, so alerts appear only in the dashboard.',
  unknown: 'The channels are listed when the observer is running.',
} as const;
