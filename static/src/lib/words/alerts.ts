/** The words of alerts: the view of them, the dialogs, and the marks on charts. */

import {
  CERTIFICATE,
  CHECK,
  checkOf,
  CHECKS_HOST,
  CUT_OFF,
  LIST,
  NOTIFICATION,
  partsOf,
  PIPELINE_HOST,
  SHARED_NAME,
} from '../alerts/kinds';
import type { Order, Tab } from '../alerts/list';
import { isDormant } from '../alerts/recurrence';
import type { SilenceGroup } from '../alerts/silence-groups';
import * as format from '../format';
import type { AlertEntry } from '../generated/AlertEntry';
import type { AlertingState } from '../generated/AlertingState';
import type { AlertKind } from '../generated/AlertKind';
import type { EndReason } from '../generated/EndReason';
import type { Silence } from '../generated/Silence';
import { checks, hosts, withoutStop } from './common';
import { itemName, metricName } from './metrics';

export const HEADING = 'Alerts';
export const TABS_LABEL = 'Lists of alerts';
export const TAB_WORDS: Readonly<Record<Tab, string>> = {
  active: 'Active',
  history: 'History',
  silences: 'Silences',
};

export const KIND_WORDS: Readonly<Record<AlertKind, string>> = {
  level: 'Level',
  filling: 'Filling',
  unusual: 'Unusual',
  failed: 'Failed',
  missing: 'Missing',
  silent: 'Offline',
  flapping: 'Flapping',
  stopped: 'Stopped',
  restarted: 'Restarted',
  clock: 'Clock',
  pipeline: 'Pipeline',
};

/** `CPU`, `Disk /var`, `Container db memory`. With the kind `failed` it is never a metric. */
export function resourceName(resource: string, kind?: AlertKind): string {
  if (resource === SHARED_NAME) return 'Host name';
  if (resource === CUT_OFF) return 'Cut off';
  const [family, part] = partsOf(resource);
  if (family === CERTIFICATE) return `Certificate of ${part}`;
  if (family === CHECK && !part.includes(':')) return itemName(family, part);
  if (family === NOTIFICATION) return `Notifications to ${part}`;
  if (family === LIST) return `List “${part}”`;
  const isItem = part !== '' && (kind === 'failed' || family === 'event');
  return isItem ? itemName(family, part) : metricName(resource);
}

/** What is wrong, in the server’s words: `Disk /var at 93%`. */
export const condition = (alert: AlertEntry): string => alert.text?.summary ?? rule(alert);

/** What explains it: `ffmpeg 81%`; may be empty. */
export const cause = (alert: AlertEntry): string => alert.text?.cause ?? '';

const ENDS: Readonly<Record<EndReason, string>> = {
  recovered: 'Recovered',
  improved: 'Reduced to a warning',
  replaced: 'Replaced by another alert',
  host_removed: 'Host removed or renamed',
  rule_removed: 'Rule removed',
  forgotten: 'No longer watched',
  gone: 'No longer reported',
  unknown: 'Ended',
};

/** How an alert ended. Without a reason that this page knows, it claims none. */
export function end(reason: EndReason | undefined, item?: AlertEntry['item']): string {
  // Dismissing a missing device is stored as a change of the rules.
  if (reason === 'rule_removed' && item?.missing) return 'Dismissed';
  return (ENDS as Readonly<Partial<Record<string, string>>>)[reason ?? ''] ?? ENDS.unknown;
}

const CLOCK = { hour: '2-digit', minute: '2-digit' } as const;
const TODAY = new Intl.DateTimeFormat(undefined, CLOCK);
const OTHER_DAY = new Intl.DateTimeFormat(undefined, { ...CLOCK, day: 'numeric', month: 'short' });

/** `03:12`, with the day unless it is today. */
export function moment(atMs: number, nowMs: number): string {
  // Beyond the dates that browsers know, they would throw.
  if (format.iso(atMs) === undefined) return format.localTime(atMs);
  const isToday = new Date(atMs).toDateString() === new Date(nowMs).toDateString();
  return (isToday ? TODAY : OTHER_DAY).format(atMs);
}

/** When the figures of an active alert were measured: `as of 03:12`; empty if it has none. */
export function asOf(alert: AlertEntry, nowMs: number): string {
  const hasFigure =
    (alert.kind !== 'flapping' && (alert.details?.value ?? alert.percentage) !== undefined) ||
    cause(alert) !== '';
  // The time of a cleared alert is that of its end, not of its figures.
  const isKnown = hasFigure && alert.cleared_ms === undefined && !isDormant(alert);
  return isKnown ? `as of ${moment(alert.timestamp_ms, nowMs)}` : '';
}

/** `12 times since 22:10`; empty unless the problem keeps returning. */
export function recurrence({ progress }: AlertEntry, nowMs: number): string {
  if (progress?.recurrence === undefined) return '';
  const { episodes, first_ms } = progress.recurrence;
  return `${format.count(episodes)} times since ${moment(first_ms, nowMs)}`;
}

/** Whether an active, recurring alert is in an episode; empty for other alerts. */
export function presence(alert: AlertEntry): string {
  if (alert.progress?.recurrence === undefined || alert.cleared_ms !== undefined) return '';
  return isDormant(alert) ? 'Not failing now' : 'Failing now';
}

/** `not failing now, 12 times since 22:10`; may be empty. */
export const recurring = (alert: AlertEntry, nowMs: number): string =>
  [presence(alert).toLowerCase(), recurrence(alert, nowMs)].filter(Boolean).join(', ');

/** `CPU at 93% (as of 03:12)` */
function datedCondition(alert: AlertEntry): string {
  const time = recurring(alert, Date.now()) || asOf(alert, Date.now());
  return time === '' ? condition(alert) : `${condition(alert)} (${time})`;
}

export const FIGURE = {
  now: (figure: string) => `now ${figure}`,
  atMostNow: (figure: string) => `now at most ${figure}`,
};

export const BANNER = {
  /** The parts of `db-1: CPU at 97% since 03:12, ffmpeg 81%`. */
  what: (alert: AlertEntry, nowMs: number) => [
    `${subjectName(alert)}:`,
    condition(alert),
    [recurrence(alert, nowMs) || `since ${moment(alert.since_ms, nowMs)}`, cause(alert)]
      .filter(Boolean)
      .join(', '),
  ],
  /** Instead of alerts, when none of the listed ones is open. */
  calm: (total: number, open: number, alerting: AlertingState) =>
    total === 0
      ? NONE_ACTIVE[alerting].heading
      : `${alerts(total)}${open === 0 ? ', acknowledged or silenced' : ''}`,
  all: (open: number) => (open === 0 ? 'Show' : `${format.count(open)} open`),
} as const;

/** The rule that raised an alert: `Level · CPU`. */
export function rule({ kind, resource }: Pick<AlertEntry, 'kind' | 'resource'>): string {
  const word = kindWord(kind);
  return resource === undefined ? word : `${word} · ${resourceName(resource, kind)}`;
}

/** A kind that only a newer server knows keeps its own name. */
export function kindWord(kind: AlertKind): string {
  return (KIND_WORDS as Readonly<Partial<Record<string, string>>>)[kind] ?? kind;
}

export function hostName(host: string): string {
  if (host === CHECKS_HOST) return 'Checks';
  return host === PIPELINE_HOST ? 'All hosts' : host;
}

/** The check that an alert is about, or else its host. */
export function subjectName(alert: Pick<AlertEntry, 'host' | 'resource'>): string {
  return checkOf(alert) ?? hostName(alert.host);
}

export const COLUMNS = {
  level: 'Level',
  condition: 'Condition',
  host: 'Host',
  since: 'Since',
  state: 'State',
  actions: 'Actions',
} as const;

export const ROW = {
  noLevel: 'no level',
  chart: 'Open the chart at that time',
  earlier: 'Earlier alerts',
  history: 'Earlier alerts of this rule on this host',
  choose: 'Select',
  open: 'Open',
  cleared: (lengthMs: number) => `lasted ${format.age(lengthMs)}`,
  recurred: (lengthMs: number) => `recurred for ${format.age(lengthMs)}`,
  acknowledged: (by: string) => `Acknowledged by ${by}`,
  silencedUntil: (untilMs: number, nowMs: number) => `Silenced until ${moment(untilMs, nowMs)}`,
  acknowledge: 'Acknowledge',
  limit: 'Limit',
  threshold: 'Change threshold',
  dismiss: 'Dismiss',
  ignore: 'Stop alerting on this',
  acknowledgeAgain: 'Change note',
  silence: 'Silence',
} as const;

/** A button of a row with its alert, for screen readers. */
export function about(action: string, alert: AlertEntry): string {
  return `${action}: ${condition(alert)}, ${subjectName(alert)}`;
}

export const BULK = {
  chooseAll: 'Select all',
  /** A button for `chosen` alerts, or for all when that is 0. */
  act: (kind: 'acknowledge' | 'silence', chosen: number) =>
    `${ROW[kind]} ${chosen === 0 ? 'all' : format.count(chosen)}…`,
  nothingLeft: 'All of these are acknowledged or cleared.',
  progress: (done: number, total: number) => `${format.count(done)} of ${format.count(total)} done`,
  /** Why not all of `total` requests succeeded. */
  failure: (left: number, total: number, sentence: string | undefined) =>
    left === total
      ? failure(sentence)
      : `${BULK.progress(total - left, total)}, ${format.count(left)} left. ${failure(sentence)}`,
};

export const FILTERS = {
  kind: 'Rule',
  anyKind: 'Any rule',
  resource: 'Resource',
  anyResource: 'Any resource',
  host: 'Host',
  anyHost: 'full name',
  onlyHost: (host: string) => `Only ${hostName(host)}`,
  allHosts: (host: string) => `Show alerts of all hosts, not only ${hostName(host)}`,
  order: 'Order',
} as const;

export const ORDER_WORDS: Readonly<Record<Order, string>> = {
  newest: 'Newest first',
  oldest: 'Oldest first',
  level: 'Highest level first',
  host: 'By host',
  rule: 'By rule',
};

export function alerts(count: number): string {
  return `${format.count(count)} ${count === 1 ? 'alert' : 'alerts'}`;
}

/** How many of the active alerts are listed, and how many of these are open. */
export function listed(listed: number, total: number, open: number): string {
  const all = listed === total ? alerts(total) : `${format.count(listed)} of ${alerts(total)}`;
  return `${all}, ${format.count(open)} open`;
}

export function onlyNewest(count: number): string {
  return `Only the newest ${format.count(count)} are listed. Choose a rule or a resource to see older ones.`;
}

/** All active alerts of a host: `count` of them, of which the newest are in `listed`. */
export function ofHost(count: number, listed: readonly AlertEntry[]): string {
  const shown = listed.slice(0, 5).map(datedCondition);
  const left = count - shown.length;
  if (left > 0 && shown.length > 0) shown.push(`${left} more`);
  return [alerts(count), shown.join(', ')].filter(Boolean).join(': ');
}

export const LIST_LABEL = 'Active alerts';
export const LIST_KEYS =
  'Up and down arrows choose an alert, left and right arrows an action. Space selects.';
export const HISTORY_LABEL = 'Past alerts, the newest first';
export const HOST_ALERTS = 'Active alerts';
export const PAST_OF_HOST = 'Past alerts of this host';

/** An empty list is good news only while alerting is on. */
export const NONE_ACTIVE = {
  on: {
    heading: 'No active alerts',
    text: 'An alert appears here when a host is offline, a limit is passed, or a check or a service fails.',
  },
  off: {
    heading: 'No alerts can be raised',
    text: 'Hosts may have problems that are not listed here. Start the service resources-observer, or find out why it sends no sign of life:',
    command: 'resources doctor',
  },
  unknown: {
    heading: 'Alerts may be missing',
    text: 'None is listed, but this page does not know whether alerting is on.',
  },
} as const satisfies Record<AlertingState, object>;
export const NO_MATCH = {
  heading: 'No alert matches',
  text: 'The filters above hide all alerts.',
  action: 'Show all alerts',
};
export const NO_LISTED_MATCH = {
  heading: 'No listed alert matches',
  text: 'Older alerts are not listed. Choose a rule or a resource to see them.',
};
export const NOT_LOADED = {
  heading: 'Alerts are not loaded yet',
  text: 'They appear here as soon as the server has read them.',
};
export const NO_HISTORY = {
  heading: 'No past alerts',
  text: 'Alerts are listed here once they are cleared.',
};
export const NO_HISTORY_MATCH = {
  heading: 'No past alert matches',
  text: 'There is none with this host, rule and resource.',
  action: 'Show all past alerts',
};
export const NO_SILENCE = {
  heading: 'Nothing is silenced',
  text: 'During a silence there are no notifications. Its alerts are still listed.',
};
export const LOADING = { heading: 'Loading…', text: '' };

export const PAGES = { label: 'Pages', newest: 'Newest', older: 'Older' } as const;

export const SILENCES = {
  label: 'Silences',
  ofHost: 'Notifications are silenced',
  add: { host: 'Silence a host…', label: 'Silence a label…' },
  end: 'End',
  endOf: (name: string) => `End the silence of ${name}`,
  ended: (name: string) => `The silence of ${name} has ended.`,
  more: (count: number) => `Show ${format.count(count)} more`,
  by: (by: string) => `by ${by}`,
  left: (leftMs: number) => `${format.age(leftMs)} left`,
} as const;

/** The host and rule that a silence is for: `web-1`, or `web-1, Level · CPU`. */
export function silenced({
  host,
  kind,
  resource,
}: Pick<Silence, 'host' | 'kind' | 'resource'>): string {
  if (host === CHECKS_HOST) return resource === undefined ? 'All checks' : resourceName(resource);
  const name = hostName(host);
  if (kind !== undefined) {
    return `${name}, ${rule({ kind, ...(resource !== undefined && { resource }) })}`;
  }
  return resource === undefined ? name : `${name}, ${resourceName(resource)}`;
}

/** Marks a host with these silences; empty without any. A rule or resource alone is a part. */
export function silenceMark(silences: readonly Silence[]): string {
  if (silences.length === 0) return '';
  const isWhole = silences.some(({ kind, resource }) => (kind ?? resource) === undefined);
  return isWhole ? 'silenced' : 'partly silenced';
}

/** Explains that mark, a line for each of the first silences: `web-1, CPU: until 14:00, by Ada`. */
export function silenceLines(silences: readonly Silence[], nowMs: number): string {
  const line = (one: Silence) =>
    `${silenced(one)}: until ${moment(one.until_ms, nowMs)}, ${SILENCES.by(one.by)}`;
  return silences.slice(0, 5).map(line).join('\n');
}

/** `role=db, 12 hosts`, `3 hosts, 5 silences`, or the name of a single silence. */
export function silencedTogether({ silences, label }: SilenceGroup): string {
  if (silences.length === 1) return silenced(silences[0]);
  const all = subjects(silences);
  const name = label === undefined ? all : `${label}, ${all}`;
  const [first] = silences;
  const isOneRule = silences.every(
    ({ kind, resource }) => kind === first.kind && resource === first.resource,
  );
  return isOneRule
    ? silenced({ ...first, host: name })
    : `${name}, ${format.count(silences.length)} silences`;
}

const hostCount = (list: readonly { host: string }[]) => new Set(list.map(({ host }) => host)).size;

/** `2 hosts`, `3 checks`, `1 host and 3 checks` */
function subjects(list: readonly Pick<AlertEntry, 'host' | 'resource'>[]): string {
  const checkCount = new Set(list.flatMap((alert) => checkOf(alert) ?? [])).size;
  const others = hostCount(list.filter((alert) => checkOf(alert) === undefined));
  return [others && hosts(others), checkCount && checks(checkCount)].filter(Boolean).join(' and ');
}

/** Stands for somebody who silences without giving a name. */
export const NO_NAME = 'anonymous';

export const DIALOG = {
  /** The alerts of an action. */
  about: (list: readonly AlertEntry[]) =>
    list[0] !== undefined && list.length === 1
      ? `${datedCondition(list[0])} · ${subjectName(list[0])}`
      : `${alerts(list.length)} of ${subjects(list)}`,
  by: 'Your name',
  byHint: 'Others see it. This browser remembers it.',
  noNameHint: `Without it, others see “${NO_NAME}”. This browser remembers it.`,
  note: 'Note (optional)',
  reason: 'Reason (optional)',
  host: 'Host',
  label: 'Label',
  labelExample: 'name=value',
  labelHint: (count: number) => `${hosts(count)} with this label`,
  noLabels: 'No host has a label. Start trackers with RESOURCES_LABELS=role=db.',
  choose: 'Or choose a label',
  labelChoice: (label: string, count: number) => `${label}, ${hosts(count)}`,
  confirmLabel: (count: number) => `Silence ${hosts(count)}`,
  unknown: {
    host: (typed: string) => `No host is called “${typed}”. Check the name.`,
    label: (typed: string) => `No host has the label “${typed}”. Check the spelling.`,
  },
  use: (name: string) => `Use ${name}`,
  theseAlerts: 'Only these alerts',
  wholeHosts: 'All alerts of these hosts',
  retry: 'Try the rest again',
  scope: 'Alerts to silence',
  wholeHost: (host: string) =>
    `All alerts of ${host === CHECKS_HOST ? 'all checks' : hostName(host)}`,
  length: 'For how long',
  hours: (count: number) => `${count}\u00a0h`,
  hourUnit: 'h',
  custom: 'Other:',
  customLabel: (most: number) => `Hours, at most ${most}`,
  cancel: 'Cancel',
  acknowledge: {
    heading: 'Acknowledge',
    text: 'Others see that you are working on it. There are no more reminders, but you are notified if it gets worse.',
    submit: 'Acknowledge',
    done: 'Acknowledged.',
  },
  changeNote: {
    heading: 'Change note',
    text: 'The alert stays acknowledged, now in your name. An empty note removes the old one.',
    submit: 'Save note',
  },
  silence: {
    heading: 'Silence',
    text: 'No notifications during this time. If the problem remains afterwards, you are notified.',
    submit: 'Silence',
    done: 'Silenced.',
  },
} as const;

/** Why a request about alerts failed; `sentence` is the answer of the server, if there was one. */
export function failure(sentence: string | undefined): string {
  return sentence === undefined
    ? 'The server cannot be reached. Try again when it is back.'
    : `The server answered: ${withoutStop(sentence)}.`;
}

/** A mark on a chart: the alert, from when to when. */
export function mark(alert: AlertEntry): string {
  const until = alert.cleared_ms === undefined ? 'now' : format.localTime(alert.cleared_ms);
  const time = `${format.localTime(alert.since_ms)} – ${until}`;
  const ended = alert.reason && end(alert.reason, alert.item);
  return [condition(alert), cause(alert), time, recurrence(alert, Date.now()), ended]
    .filter(Boolean)
    .join(', ');
}

/** A mark that several alerts share. */
export function marks(list: readonly AlertEntry[]): string {
  const [first] = list;
  if (first !== undefined && list.length === 1) return mark(first);
  return `${alerts(list.length)}: ${list.slice(0, 4).map(mark).join('; ')}${list.length > 4 ? '; …' : ''}`;
}

/** The time of a mark in UTC, from the first start to the last end. */
export function marksUtc(list: readonly AlertEntry[]): string {
  const fromMs = Math.min(...list.map(({ since_ms }) => since_ms));
  const untilMs = Math.max(...list.map(({ cleared_ms }) => cleared_ms ?? Infinity));
  return `${format.utcTime(fromMs)} – ${untilMs === Infinity ? 'now' : format.utcTime(untilMs)}`;
}

/** Why charts show no past alerts. */
export function noMarks(sentence: string | undefined): string {
  return `Past alerts are missing in the charts. ${failure(sentence)}`;
}

export const OLDER_MARKS =
  'Only the newest alerts of this range are marked. Choose a shorter range to see older ones.';

export const MARKS_LABEL = (chart: string) => `Alerts in the chart ${chart}`;
export const MARK_ACTION = (words: string) => `${words}. Zoom to it`;
