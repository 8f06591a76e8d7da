/** The words of the notifications in the settings. Those of each service are in services.json. */

import type { Tried } from '../generated/Tried';

export const NOTIFICATIONS = {
  heading: 'Notifications',
  add: 'Add a notification',
  none: 'Nobody is notified yet: alerts appear on this page only.',
  text: 'Who is told when an alert is raised, and when it is over.',
  manual: 'notifications',
  test: 'Test',
  edit: 'Edit',
  remove: 'Remove',
  noRoute: 'Gets no alerts',
  gets: (scopes: readonly string[]) => `Gets ${scopes.join('; and ')}`,
  links: (address: string) => `Links in notifications lead to ${address}.`,
  useOwnAddress: (address: string) => `Use ${address}`,
} as const;

export const NOTIFICATION_FORM = {
  edit: (name: string) => `Edit ${name}`,
  service: 'Send to',
  name: 'Name',
  nameHint: 'Its name in this list.',
  wrongName: 'A name has 1 to 64 letters, digits, - and _',
  takenName: 'A notification has this name already. Choose another one',
  optional: (label: string) => `${label} (optional)`,
  usual: 'default',
} as const;

export const SCOPE = {
  legend: 'What it gets',
  kept: 'As before',
  choices: {
    all: 'Every alert',
    high: 'Only HIGH usage',
    down: 'Only when a host or check is down',
    offline: 'Only when a host is down',
    hosts: 'Chosen machines',
    label: 'Machines with a label',
    filter: 'My own filter',
  },
  highHint: 'Of CPU, memory, swap and disks. It is not told when a machine or a check is down.',
  fields: {
    hosts: {
      label: 'Machines',
      example: 'web-1, db-*',
      hint: 'Separate names with commas; * stands for any text.',
      wrong: 'Enter names of machines, as in web-1, db-*',
    },
    label: {
      label: 'Label',
      example: 'role=db',
      hint: 'Also for machines that get this label later.',
      wrong: 'Enter a label with its value, as in role=db',
    },
    filter: {
      label: 'Filter',
      example: 'host=db-* resource=disk:*',
      hint: 'All terms must hold.',
      wrong: 'Enter a filter, as in host=db-* level=HIGH',
    },
  },
  filters: 'How filters are written',
  unknown: (names: readonly string[]) => `No machine matches ${names.join(', ')} now.`,
  /** After "Gets". */
  summary: {
    all: () => 'every alert',
    high: () => 'alerts about HIGH usage',
    down: () => 'alerts about hosts and checks that are down',
    offline: () => 'alerts about hosts that are down',
    hosts: (text: string) => `the alerts of ${text}`,
    label: (text: string) => `the alerts of machines with ${text}`,
    filter: (text: string) => `alerts with ${text}`,
  },
} as const;

export const EXTRAS = {
  after: 'Only if nobody has acknowledged after (minutes)',
  noDelay: 'no delay',
  delayed: (after = '') =>
    /[1-9]/.test(after) ? `, if nobody has acknowledged after ${after}` : '',
  logLines: 'Include the last log lines of failures',
  logLinesHint:
    'Logs may contain secrets. This service and everybody who reads the channel will see them.',
  withLogLines: 'Includes log lines',
  summary: 'Summary',
  summaryHint: 'Open and recurring problems, uptime, filling disks and expiring certificates.',
  periods: { '': 'None', daily: 'Daily', weekly: 'Weekly, on Mondays' },
  at: 'Send the summary at',
  atHint: 'In UTC, unless the rules file sets time_zone.',
  defaultAt: '08:00',
  scheduled: (period: string, at: string) =>
    `Summary every ${period === 'weekly' ? 'Monday' : 'day'} at ${at}`,
} as const;

export const SENDING = 'Sending a test…';

export const testResult = ({ ok, text }: Tried): string =>
  ok ? `Test sent: ${text}.` : `Test failed: ${text}.`;

/** A refusal of the service, without the name of the table before it. */
export const withoutTable = (sentence: string): string =>
  sentence.replace(/^reaction [\w-]+: /, '');
