/** What the notices and the hub's status say about connections and services. */

import type { Tone } from '../../ui/tone';
import * as format from '../format';
import type { Alerting, AlertsStatus, History, Link, Pipeline } from '../generated';
import type { SocketState } from '../live/socket';
import { observerCondition } from './alerting';
import { withoutStop } from './common';

/** How urgent a state is, which decides its colour and sign. */
export type Health = 'good' | 'waiting' | 'bad' | 'unknown';

export const toneOf = (health: Health): Tone => (health === 'waiting' ? 'warning' : health);

export interface HealthStatus {
  readonly health: Health;
  readonly text: string;
}

/** The parts between hosts and page. */
export const LINKS = {
  server: { name: 'Server', explanation: 'Connection from this dashboard to the server' },
  broker: { name: 'Broker', explanation: 'Connection from the server to the broker' },
  analyzer: { name: 'Analyzer', explanation: 'Whether analyzers process incoming samples' },
  observer: { name: 'Alerting', explanation: 'Whether alerts are raised and notifications sent' },
  history: { name: 'History', explanation: 'Whether the server stores history' },
  alerts: { name: 'Alert history', explanation: 'Whether the server stores alerts' },
} as const;

export const UPDATES = {
  name: 'Updates',
  explanation: 'Samples that this dashboard receives per second, over the last 5 s',
  rate: (perSecond: number) => `${format.count(perSecond)}/s`,
} as const;

const UNKNOWN: HealthStatus = { health: 'unknown', text: 'unknown' };

export function connectionCondition(
  state: SocketState,
  isQuiet: boolean,
  online: boolean,
): HealthStatus {
  // As in the notice: a network may be gone long before a connection over it counts as broken.
  if (!online && (isQuiet || state.phase !== 'open')) return { health: 'bad', text: 'offline' };
  switch (state.phase) {
    case 'open':
      return isQuiet
        ? { health: 'waiting', text: 'no data' }
        : { health: 'good', text: 'connected' };
    case 'connecting':
      return { health: 'waiting', text: 'connecting' };
    case 'waiting':
      return { health: 'bad', text: 'not connected' };
  }
}

export function brokerCondition(link: Link | undefined, isReceiving: boolean): HealthStatus {
  // The last known state says nothing about now.
  if (!isReceiving || link === undefined) return UNKNOWN;
  switch (link.state) {
    case 'up':
      return { health: 'good', text: 'connected' };
    case 'connecting':
      return { health: 'waiting', text: 'connecting' };
    case 'blocked':
      return { health: 'waiting', text: 'blocked' };
    case 'refused':
    case 'down':
      return { health: 'bad', text: 'not connected' };
    case 'closed':
      return { health: 'bad', text: 'closed' };
    default:
      // Only a newer server knows it.
      return UNKNOWN;
  }
}

/** `null` unless measures wait without being analysed. */
export function analyzerCondition(
  pipeline: Pipeline | undefined,
  isReceiving: boolean,
): HealthStatus | null {
  if (!isReceiving) return null;
  if (pipeline?.state === 'no_analyzer') return { health: 'bad', text: 'down' };
  if (pipeline?.state === 'stalled') return { health: 'bad', text: 'stalled' };
  return null;
}

/** What is wrong and what comes next, in a sentence each. */
export interface Notice {
  readonly health: Health;
  readonly summary: string;
  /** The reason or a figure, where it is known. */
  readonly why?: string;
  /** What comes next; may change every second, so it is not read aloud. */
  readonly next: string;
  /** A command that helps. */
  readonly command?: string;
  readonly action: 'retry' | 'reload' | 'nothing';
}

/** The button of a notice, by what it offers. */
export const NOTICE_ACTIONS = { retry: 'Try now', reload: 'Reload' } as const;

/** This browser has no network, so nothing behind it can be judged. */
export const OFFLINE: Notice = {
  health: 'bad',
  summary: 'This browser is offline.',
  next: 'The dashboard reconnects when the network is back.',
  action: 'retry',
};

/** The connection is open as far as the browser knows, but nothing arrives. */
export const QUIET: Notice = {
  health: 'waiting',
  summary: 'The server sends no data.',
  next: 'The dashboard reconnects if this continues.',
  action: 'nothing',
};

/** The worker did not start, so nothing can arrive. */
export const BROKEN: Notice = {
  health: 'bad',
  summary: 'The dashboard could not start completely.',
  next: 'Reload it. If that does not help, update the browser.',
  action: 'reload',
};

/** About the page's own connection; `null` while it is open, or not tried yet. */
export function connectionNotice(
  state: SocketState,
  wasOpen: boolean,
  nowMs: number,
): Notice | null {
  if (state.phase === 'open' || (state.phase === 'connecting' && !wasOpen)) return null;
  // The form to sign in follows, or another connection.
  if (state.phase === 'waiting' && state.why === 'signed-out') return null;
  const summary = wasOpen ? 'Connection to the server lost.' : 'The server cannot be reached.';
  if (state.phase === 'connecting') {
    return { health: 'bad', summary, next: 'Reconnecting…', action: 'nothing' };
  }
  const seconds = Math.max(1, Math.ceil((state.retryAtMs - nowMs) / 1_000));
  const next = `Trying again in ${seconds} s…`;
  if (state.why === 'incompatible') {
    return {
      health: 'bad',
      summary: 'The server runs a different version than this dashboard.',
      why: 'Reload to get the matching version.',
      next,
      action: 'reload',
    };
  }
  return { health: 'bad', summary, next, action: 'retry' };
}

const BROKER_LOST = 'The server lost its connection to the broker.';

/** About the link between server and broker; `null` when it is up. */
export function brokerNotice(link: Link | undefined): Notice | null {
  if (link === undefined || link.state === 'up') return null;
  const summary: Readonly<Partial<Record<string, string>>> = {
    connecting: 'The server is connecting to the broker.',
    blocked: 'The broker is low on memory or disk space and accepts no messages.',
    closed: 'The server closed its connection to the broker and is stopping.',
  };
  return {
    health: 'waiting',
    summary: summary[link.state] ?? BROKER_LOST,
    ...('reason' in link && { why: `Reason: ${withoutStop(link.reason)}.` }),
    next: link.state === 'down' ? 'The server keeps reconnecting.' : '',
    action: 'nothing',
  };
}

export const START_ANALYZER = 'resources-analyzer --broker-url URL';

const HIDDEN_QUEUE =
  'The server is not allowed to see whether samples are waiting: its broker user needs permission to write to their queue (RabbitMQ) or to ask about their consumer (NATS).';

/**
 * About analyses that do not arrive; `null` while they do. The server knows since when, and whether
 * measures wait without an analyzer; `resources doctor` finds any other cause.
 */
export function pipelineNotice(pipeline: Pipeline | undefined, nowMs: number): Notice | null {
  if (pipeline === undefined || pipeline.state === 'flowing') return null;
  const waiting = pipeline.waiting_measures ?? 0;
  const measures = `${format.count(waiting)} ${waiting === 1 ? 'sample is' : 'samples are'} waiting`;
  if (pipeline.state === 'no_analyzer') {
    return {
      health: 'bad',
      summary: waiting > 0 ? `No analyzer is running: ${measures}.` : 'No analyzer is running.',
      next: 'Start one, with the URL of the broker:',
      command: START_ANALYZER,
      action: 'nothing',
    };
  }
  const isHidden = pipeline.state === 'hidden';
  return {
    health: 'waiting',
    summary: `No new data since ${format.recentTime(pipeline.since_ms, nowMs)}.`,
    ...((isHidden || waiting > 0) && { why: isHidden ? HIDDEN_QUEUE : `${measures}.` }),
    next: 'To find the cause, run:',
    command: 'resources doctor',
    action: 'nothing',
  };
}

export const LAST_KNOWN = 'The values below are the last known.';

/** A part that is behind: one word, and a sentence that explains it. */
export interface Lag {
  readonly text: string;
  readonly explanation: string;
}

/** About history that cannot be written; `null` when it can, or is off. */
export function historyLag(history: History | undefined, isReceiving: boolean): Lag | null {
  if (!isReceiving || history?.state !== 'lagging') return null;
  return {
    text: 'lagging',
    explanation: `History cannot be written: ${withoutStop(history.reason)}. The dashboard is still live; history catches up later.`,
  };
}

/** About alerts that cannot be stored; `null` when they can. */
export function alertsLag(status: AlertsStatus, isReceiving: boolean): Lag | null {
  if (!isReceiving || (status.state !== 'lagging' && status.state !== 'halted')) return null;
  const fact = `Alerts cannot be stored: ${withoutStop(status.reason)}.`;
  return status.state === 'lagging'
    ? { text: 'lagging', explanation: `${fact} They are still shown.` }
    : {
        text: 'halted',
        explanation: `${fact} Alerts after ${format.localTime(status.after_ms)} are shown once they can be stored.`,
      };
}

/** The state of one part between hosts and page. */
export interface Part extends HealthStatus {
  readonly id: keyof typeof LINKS;
  /** Replaces the explanation in `LINKS`. */
  readonly explanation?: string;
  /** Whether a part behind the server has a fault. */
  readonly isFaulty?: boolean;
}

interface Known {
  readonly state: SocketState;
  readonly isQuiet: boolean;
  readonly online: boolean;
  readonly isReceiving: boolean;
  readonly link: Link | undefined;
  readonly pipeline: Pipeline | undefined;
  readonly history: History | undefined;
  readonly alerting: Alerting;
}

/** The states in which a part has no fault, by the names that the server gives them. */
const SOUND: Readonly<Partial<Record<string, HealthStatus>>> = {
  flowing: { health: 'good', text: 'working' },
  on: { health: 'good', text: 'stored' },
  off: { health: 'unknown', text: 'off' },
  idle: { health: 'waiting', text: 'no samples' },
  reading: { health: 'waiting', text: 'loading' },
};

export function partsOf(known: Known, alerts: AlertsStatus): Part[] {
  const { state, isQuiet, online, isReceiving, link, pipeline, history } = known;
  const part = (
    id: Part['id'],
    health: Health,
    fault: HealthStatus | Lag | null,
    name = '',
  ): Part =>
    fault === null
      ? { id, ...((isReceiving ? SOUND[name] : undefined) ?? UNKNOWN) }
      : { id, health, ...fault, isFaulty: true };
  return [
    { id: 'server', ...connectionCondition(state, isQuiet, online) },
    { id: 'broker', ...brokerCondition(link, isReceiving) },
    part('analyzer', 'bad', analyzerCondition(pipeline, isReceiving), pipeline?.state),
    // It has a notice of its own, so the head of the page does not repeat it.
    { id: 'observer', ...observerCondition(known.alerting) },
    part('history', 'waiting', historyLag(history, isReceiving), history?.state),
    part('alerts', 'bad', alertsLag(alerts, isReceiving), alerts.state),
  ];
}

export const STATUS = {
  heading: 'Troubleshooting',
  doctor: 'To check the whole installation, run this on the hub:',
  command: 'resources doctor',
} as const;
