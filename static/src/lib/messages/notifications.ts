/** Defines the texts of notification channels. The texts of each service are in `services.json`. */

import { duration, typedDuration } from '../format';
import type { CheckChannel, TrialResult } from '../generated';
import type { RouteScope } from '../notifications/scope';
import type { RequestError } from '../request';
import { subjectsName } from './subjects';

export const NOTIFICATIONS = {
  heading: 'Notification channels',
  add: 'Add channel',
  none: {
    heading: 'Nobody is notified yet',
    text: 'Add a channel to get alerts on your phone, by email or in a chat.',
  },
  text: 'Where alerts are sent when they start and when they end.',
  menu: (name: string) => `Actions for ${name}`,
  tested: 'test delivered',
  test: 'Test',
  edit: 'Edit',
  remove: 'Remove',
  noRoute: 'Receives no alerts',
  gets: (scopes: readonly string[]) => `Receives ${scopes.join('; and ')}`,
  links: (address: string) => `Links in notifications point to ${address}.`,
  useOwnAddress: (address: string) => `Use ${address}`,
} as const;

export const NOTIFICATION_FORM = {
  add: 'Add notification channel',
  edit: (name: string) => `Edit ${name}`,
  service: 'Type',
  name: 'Name',
  wrongName: 'Use at most 64 letters, digits, hyphens and underscores',
  takenName: 'Another channel has this name. Choose a different one',
  optional: (label: string) => `${label} (optional)`,
  usual: 'default',
} as const;

export const HEARTBEAT = {
  heading: 'Heartbeat',
  test: NOTIFICATIONS.test,
  text: (server: string | undefined) =>
    server === undefined
      ? 'Not set up. If this hub is down, or none of its channels works, nobody is notified.'
      : `The hub calls ${server} while it can notify you. That service alerts you when the calls stop.`,
  edit: (isSet: boolean) => (isSet ? 'Edit heartbeat' : 'Set up heartbeat'),
  url: {
    label: 'Heartbeat URL',
    hint: 'The ping URL of a service such as healthchecks.io, or of a job on another hub. It is called every minute.',
  },
  fromFile: 'The heartbeat is set in the rules file on the hub. Change it there.',
} as const;

export const ZONE = {
  label: 'Time zone',
  unset: 'The hub’s TZ, or UTC',
  hint: (movesSchedules: boolean) =>
    `For the times in all notifications.${movesSchedules ? ' Changing it also moves the quiet hours, schedules and summaries that have no time zone of their own.' : ''}`,
  use: (zone: string) => `Use ${zone}`,
} as const;

export const SCOPE = {
  legend: 'Alerts to send',
  kept: 'Keep the current routes',
  choices: {
    all: 'All alerts',
    high: 'Only High usage',
    down: 'Only when a host or check is down',
    offline: 'Only when a host is offline',
    filter: 'Custom filter',
  },
  highHint: 'High CPU, memory, swap or disk usage. Nothing is sent when a host or check is down.',
  filter: {
    label: 'Filter',
    example: 'host=db-* resource=disk:*',
    hint: 'All terms must match. Use the names of hosts and checks, not their display names.',
    wrong: 'Enter a filter, such as host=db-* level=HIGH',
  },
  filters: 'Filter syntax',
} as const;

const SENT = {
  all: 'all alerts',
  high: 'alerts about High usage',
  down: 'alerts about hosts and checks that are down',
  offline: 'alerts about offline hosts',
} as const;

/** Completes the sentence "Receives …". */
export function scopeText({ kind, subjects, text }: RouteScope): string {
  if (kind === 'filter') return `alerts matching ${text}`;
  if (subjects.some((one) => one.kind === 'everything')) return SENT[kind];
  return `${kind === 'all' ? 'alerts of' : `${SENT[kind]}, for`} ${subjectsName(subjects)}`;
}

/** Says who is notified when a check fails. */
export function notified(channels: readonly CheckChannel[]): string {
  const names = channels.map(({ name, after_ms }) =>
    after_ms > 0 ? `${name} (after ${duration(after_ms)})` : name,
  );
  return names.length > 0 ? `Notifies ${names.join(', ')}` : 'Notifies nobody';
}

export const EXTRAS = {
  after: 'Escalation delay (minutes)',
  afterHint: 'Send an alert only if nobody has acknowledged it by then.',
  noDelay: 'no delay',
  delayed: (after = '') =>
    /[1-9]/.test(after) ? `, if nobody has acknowledged after ${typedDuration(after)}` : '',
  logLines: 'Include the last log lines of failures',
  logLinesHint:
    'Logs may contain secrets. This service and everybody who reads the channel will see them.',
  withLogLines: 'Includes log lines',
  summary: 'Summary report',
  summaryHint: 'Open and recurring problems, uptime, filling disks and expiring certificates.',
  periods: {
    '': 'None',
    daily: 'Daily',
    weekly: 'Weekly, on Mondays',
    monthly: 'Monthly, on the 1st',
  },
  at: 'Send the summary at',
  atHint: (zone: string) => `In the time zone ${zone || 'UTC'}.`,
  defaultAt: '08:00',
  scheduled: (period: string, at: string) =>
    `Summary every ${{ weekly: 'Monday', monthly: '1st of the month' }[period] ?? 'day'} at ${at}`,
} as const;

export const SENDING = 'Sending a test…';

export const testResult = ({ ok, text }: TrialResult): string =>
  ok ? `Test sent: ${text}.` : `Test failed: ${text}.`;

/**
 * Matches the prefix of errors from older observers, which send no `detail`. Those versions are
 * released, so this pattern must not follow changes in the observer's wording.
 */
const RELEASED_PREFIX = /^notification channel [\w-]+: /;

/** The observer's error about a channel, without the channel's name, which its form shows. */
export const channelError = ({ detail, serverMessage = '' }: RequestError): string =>
  detail ?? serverMessage.replace(RELEASED_PREFIX, '');
