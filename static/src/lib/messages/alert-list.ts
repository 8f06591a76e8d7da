/** Defines the texts of the Alerts view: its tabs, filters, rows and empty states. */

import type { AlertTab, Order } from '../alerts/list';
import * as format from '../format';
import type { AlertEntry, AlertingState } from '../generated';
import { alerts, condition, hostName, moment, NONE_ACTIVE, subjectName } from './alerts';

export const VIEW = {
  heading: 'Alerts',
  tabs: 'Alert lists',
  silence: 'Add silence',
  menu: 'More alert actions',
  acknowledgeAll: 'Acknowledge all…',
  silenceAll: 'Silence all…',
  selectAll: 'Select all',
  csv: 'Download these alerts as CSV',
  csvOf: 'these alerts',
  keys: 'Up and down arrows choose an alert, left and right arrows an action. Space selects.',
  resolved: 'Recently resolved',
  allResolved: 'Show all',
  history: 'Resolved alerts, newest first',
  pages: 'Pages',
  newest: 'Newest',
  older: 'Older',
  retry: 'Try again',
} as const;

export const TAB_NAMES: Readonly<Record<AlertTab, string>> = {
  active: 'Active',
  history: 'History',
  silences: 'Silences',
};

/** The column headings, which only screen readers get. */
export const COLUMNS = {
  status: 'Status',
  condition: 'Problem',
  subject: 'Host or check',
  time: 'Time',
  ending: 'Outcome',
} as const;

export const ROW = {
  select: 'Select',
  acknowledge: 'Acknowledge',
  unacknowledge: 'Unacknowledge',
  editNote: 'Edit note',
  silence: 'Silence',
  silenceLonger: 'Silence for longer',
  more: 'More actions',
  threshold: 'Edit threshold',
  dismiss: 'Dismiss',
  ignore: 'Stop alerting on this',
  earlier: 'Earlier alerts',
  since: (atMs: number, nowMs: number) => `since ${moment(atMs, nowMs)}`,
  lasted: (lengthMs: number) => `lasted ${format.length(lengthMs)}`,
  recurred: (lengthMs: number) => `recurred for ${format.age(lengthMs)}`,
  acknowledged: (by: string) => `Acknowledged by ${by}`,
  silencedUntil: (untilMs: number, nowMs: number) => `Silenced until ${moment(untilMs, nowMs)}`,
} as const;

/** `Today 03:12`, `Yesterday 23:40`, `Dec 20, 03:12` */
export function dayAndTime(atMs: number, nowMs: number): string {
  const yesterday = new Date(nowMs);
  yesterday.setDate(yesterday.getDate() - 1);
  const day = {
    [new Date(nowMs).toDateString()]: 'Today',
    [yesterday.toDateString()]: 'Yesterday',
  }[new Date(atMs).toDateString()];
  return day === undefined ? moment(atMs, nowMs) : `${day} ${moment(atMs, atMs)}`;
}

/** The accessible name of a control in an alert's row. */
export const about = (action: string, alert: AlertEntry): string =>
  `${action}: ${condition(alert)}, ${subjectName(alert)}`;

export const SELECTION = {
  count: (count: number) => `${format.count(count)} selected`,
  act: (kind: 'acknowledge' | 'silence', count: number) => `${ROW[kind]} ${format.count(count)}…`,
  clear: 'Clear selection',
  nothingLeft: 'These alerts are already acknowledged or resolved.',
} as const;

export const FILTERS = {
  kind: 'Type',
  anyKind: 'All types',
  resource: 'Resource',
  anyResource: 'All resources',
  host: 'Host',
  anyHost: 'All hosts',
  allHosts: (host: string) => `Remove the filter “${hostName(host)}”`,
  order: 'Sort',
  clear: 'Clear filters',
} as const;

export const ORDER_NAMES: Readonly<Record<Order, string>> = {
  newest: 'Newest first',
  oldest: 'Oldest first',
  level: 'Most severe first',
  host: 'By host',
  rule: 'By type',
};

/** How many of the active alerts are listed, and how many of these are open. */
export function listed(listed: number, total: number, open: number): string {
  const all = listed === total ? alerts(total) : `${format.count(listed)} of ${alerts(total)}`;
  return `${all}, ${format.count(open)} open`;
}

export const onlyNewest = (count: number): string =>
  `Only the newest ${format.count(count)} alerts are listed. Filter by type or resource to see older ones.`;

/** The empty states. An empty list means that all is well only while alerting is on. */
export const NO_ALERTS = {
  on: {
    heading: NONE_ACTIVE.on,
    text: 'An alert appears here when a host goes offline, a threshold is crossed, or a check or service fails.',
  },
  off: {
    heading: NONE_ACTIVE.off,
    text: 'Hosts may have problems that are not listed here. Start the resources-observer service, or find out why it sends no heartbeat:',
    command: 'resources doctor',
  },
  unknown: {
    heading: NONE_ACTIVE.unknown,
    text: 'None are listed, but the dashboard does not know whether alerting is on.',
  },
} as const satisfies Record<AlertingState, object>;

export const EMPTY = {
  noMatch: { heading: 'No matching alerts', text: '' },
  noListedMatch: {
    heading: 'No matches among the newest alerts',
    text: 'Filter by type or resource to see older alerts.',
  },
  notLoaded: { heading: 'Loading alerts…', text: '' },
  noHistory: { heading: 'No resolved alerts', text: 'Alerts are listed here after they end.' },
} as const;
