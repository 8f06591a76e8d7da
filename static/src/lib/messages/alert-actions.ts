/** Defines the texts for acknowledging and silencing alerts, and for the list of silences. */

import { checkOf, CHECKS_HOST, silencedGroup } from '../alerts/kinds';
import type { SilenceGroup } from '../alerts/silence-groups';
import * as format from '../format';
import type { AlertEntry } from '../generated';
import type { RequestError } from '../request';
import { alerts, condition, hostName, moment, silenced, subjectName } from './alerts';
import { checks, hosts } from './common';
import { failure } from './settings';

/** The author recorded for a silence when the user gives no name. */
export const NO_NAME = 'anonymous';

export const OFFLINE_ALERT = 'Edit offline alert';

export const BATCH = {
  by: 'Your name',
  byHint: 'Shown to other users, and remembered by this browser.',
  noNameHint: `Shown to other users instead of “${NO_NAME}”, and remembered by this browser.`,
  retry: 'Retry the rest',
  progress: (done: number, total: number) => `${format.count(done)} of ${format.count(total)} done`,
  /** Why not all of `total` requests succeeded. */
  failure: (left: number, total: number, error: RequestError) =>
    left === total
      ? failure(error)
      : `${BATCH.progress(total - left, total)}, ${format.count(left)} left. ${failure(error)}`,
};

export const ACKNOWLEDGE = {
  heading: 'Acknowledge',
  text: 'Reminders stop, and others see that you are working on it. You are still notified if it gets worse.',
  note: 'Note (optional)',
  submit: 'Acknowledge',
  done: 'Acknowledged.',
} as const;

export const EDIT_NOTE = {
  ...ACKNOWLEDGE,
  heading: 'Edit note',
  text: 'The alert stays acknowledged, now in your name.',
  submit: 'Save note',
} as const;

/** `today at 22:00`, `tomorrow at 07:00`, `on Jan 3, 07:00` */
function ending(atMs: number, nowMs: number): string {
  const tomorrow = new Date(nowMs);
  tomorrow.setDate(tomorrow.getDate() + 1);
  const days = { [new Date(nowMs).toDateString()]: 'today', [tomorrow.toDateString()]: 'tomorrow' };
  const day = days[new Date(atMs).toDateString()];
  return day === undefined ? `on ${moment(atMs, nowMs)}` : `${day} at ${moment(atMs, atMs)}`;
}

export const SILENCE = {
  heading: 'Silence notifications',
  text: 'If the problem remains when the silence ends, you are notified.',
  note: 'Reason (optional)',
  submit: 'Silence',
  done: 'Scheduled.',
  submitLabel: (count: number) => `Silence ${hosts(count)}`,
  scope: 'Applies to',
  these: (count: number) => (count === 1 ? 'Only this alert' : 'Only these alerts'),
  wholeHosts: (list: readonly string[]) => {
    if (list.length > 1) return 'All alerts of these hosts';
    return list[0] === CHECKS_HOST ? 'All checks' : `All alerts of ${hostName(list[0] ?? '')}`;
  },
  duration: 'Duration',
  hours: (count: number) => `${count}\u00a0h`,
  choices: { morning: 'Until morning', time: 'Until…', custom: 'Custom' },
  endTime: 'End time',
  ends: (atMs: number, nowMs: number, isRepeated: boolean) =>
    `${isRepeated ? 'The first silence ends' : 'Ends'} ${ending(atMs, nowMs)}.`,
  doneUntil: (when: string) => `Silenced until ${when}.`,
  customHours: 'Hours',
  customHint: (max: number) => `At most ${max}.`,
} as const;

export const SILENCES = {
  active: 'Active silences',
  none: {
    heading: 'Nothing is silenced',
    text: 'A silence mutes notifications for a while, for example during maintenance. Its alerts are still listed.',
  },
  badge: 'Silenced',
  until: 'Until',
  left: (leftMs: number) => `${format.age(leftMs)} left`,
  by: (by: string) => `by ${by}`,
  members: 'Show each silence',
  end: 'End',
  endOnly: (name: string) => `End only for ${name}`,
  endOf: (name: string) => `End the silence of ${name}`,
  ended: (name: string) => `The silence of ${name} has ended.`,
  more: (count: number) => `Show ${format.count(count)} more`,
} as const;

/** `2 hosts`, `3 checks`, `1 host, 3 checks and 2 groups` */
function subjects(list: readonly Pick<AlertEntry, 'host' | 'resource'>[]): string {
  const checkCount = new Set(list.flatMap((one) => checkOf(one) ?? [])).size;
  const groups = list.filter(silencedGroup).length;
  const others = new Set(
    list.flatMap((one) => ((checkOf(one) ?? silencedGroup(one)) ? [] : one.host)),
  ).size;
  const parts = [
    others && hosts(others),
    checkCount && checks(checkCount),
    groups && `${groups} ${groups === 1 ? 'group' : 'groups'}`,
  ];
  return new Intl.ListFormat('en-GB').format(parts.filter((part) => part !== 0).map(String));
}

/** Names the alerts that an action applies to: `nas: CPU at 93%`, `5 alerts of 4 hosts`. */
export const alertsName = (list: readonly AlertEntry[]): string =>
  list[0] !== undefined && list.length === 1
    ? `${subjectName(list[0])}: ${condition(list[0])}`
    : `${alerts(list.length)} of ${subjects(list)}`;

/** `role=db, 12 hosts`, `5 hosts, 7 silences`, or the names of a few silences. */
export function groupName({ silences, label }: SilenceGroup): string {
  const [first] = silences;
  if (silences.length <= 3 && label === undefined) return silences.map(silenced).sort().join(' · ');
  const name = [label, subjects(silences)].filter(Boolean).join(', ');
  const isOneRule = silences.every(
    ({ kind, resource }) => kind === first.kind && resource === first.resource,
  );
  return isOneRule
    ? silenced({ ...first, host: name })
    : `${name}, ${format.count(silences.length)} silences`;
}
