/** Defines the texts of an alert's page, and of "What else changed". */

import { hostTitle } from '../fleet/display-names.svelte';
import * as format from '../format';
import type { AlertDelivery } from '../generated';

export const ALERT = {
  all: 'All alerts',
  unknown: {
    heading: 'This alert does not exist',
    text: 'Its host was removed, it is older than the retention period, or the link is incomplete.',
  },
  status: 'Status',
  active: 'Active',
  cause: 'Cause',
  value: 'Value',
  started: 'Started',
  returned: 'Last started',
  ended: 'Ended',
  ago: (ageMs: number) => `${format.age(ageMs)} ago`,
  successor: 'This problem has returned: open its active alert',
  investigate: (host: string) => `To investigate, run this on ${hostTitle(host)}:`,
  logLines: 'Last log lines',
  noLogLines: 'No log lines were sent. Sending them must be enabled on the host.',
  logLinesTopic: 'log lines',
  backToAlert: 'Back to the whole alert',
  allCharts: 'All charts at that time',
  runs: 'Recent runs',
  episodes: 'Earlier occurrences',
  chart: 'Open the charts at that time',
  notified: 'Notified',
  noDeliveries: 'No notification was delivered',
  moreDeliveries: (count: number) => `${count} more`,
} as const;

/** Describes a delivery. A "follow-up" is a reminder, or says that the problem became worse. */
export function delivery({ cleared, repeat, failed }: AlertDelivery): string {
  const message = cleared ? 'resolution' : repeat > 0 ? 'follow-up' : 'alert';
  return `${message} ${failed ? 'could not be delivered' : 'delivered'}`;
}

export const CHANGED = {
  heading: 'What else changed',
  about: (from: string, to = 'now') =>
    `From ${from} to ${to}. A change at the same time is not necessarily the cause.`,
  off: 'History is off, so there are no earlier values to compare.',
  tooLong: (days: number) => `Select at most ${days} days to see what changed.`,
  noMetrics: 'No metric changed, or there are no earlier values to compare.',
  move: (before: number, peak: number, unit: string) =>
    [before, peak].map(format.alike([before, peak], unit)).join(' → '),
  moveHint: 'The median before the range, and the average in the range that is farthest from it',
  alerts: 'Alerts that started or recurred in this range',
  noAlerts: 'No other alert started in this range.',
} as const;

export const dismissItem = (name: string, host: string) => ({
  heading: `Dismiss ${name}`,
  text: `Dismiss it if it was removed from ${hostTitle(host)} on purpose. Its alert ends, and it stays hidden while it is missing.`,
  submit: 'Dismiss',
});

export const ignoreList = (kind: string, host: string) => ({
  heading: 'Stop alerting on this',
  text: `This alert ends, and ${hostTitle(host)} raises no more alerts about missing “${kind}” data. Failures go unnoticed while that data is missing.`,
  submit: 'Stop alerting',
});
