/** Describes alerts and silences in text, for all views and for the marks on charts. */

import {
  CERTIFICATE,
  CHECK,
  checkOf,
  CHECKS_HOST,
  CUT_OFF,
  DOMAIN,
  HUB_CERTIFICATE,
  HUB_DISK,
  HUB_HEARTBEAT,
  HUB_OBSERVERS,
  HUB_PINGS,
  jobOf,
  LIST,
  NOTIFICATION,
  partsOf,
  PIPELINE_HOST,
  SHARED_NAME,
  silencedGroup,
} from '../alerts/kinds';
import { isDormant } from '../alerts/recurrence';
import { checkTitle, hostTitle } from '../fleet/display-names.svelte';
import * as format from '../format';
import type {
  AlertEdit,
  AlertEntry,
  AlertingState,
  AlertKind,
  EndReason,
  Silence,
} from '../generated';
import { itemName, metricName } from './metrics';

export const KIND_NAMES: Readonly<Record<AlertKind, string>> = {
  level: 'Threshold crossed',
  filling: 'Disk filling up',
  unusual: 'Unusual value',
  failed: 'Down or failed',
  missing: 'Job overdue',
  silent: 'Host offline',
  flapping: 'Flapping',
  stopped: 'Tracker stopped',
  restarted: 'Host restarted',
  clock: 'Wrong clock',
  pipeline: 'Monitoring down',
};

/**
 * Names a resource: `CPU`, `Disk /var`, `Container db memory`. For the kind `failed`, the resource
 * is an item and never a metric.
 */
export function resourceName(resource: string, kind?: AlertKind): string {
  if (resource === SHARED_NAME) return 'Duplicate host name';
  if (resource === HUB_DISK) return 'The hub’s disk';
  if (resource === HUB_CERTIFICATE) return 'The hub’s certificate';
  if (resource === HUB_OBSERVERS) return 'Second observer';
  if (resource === HUB_HEARTBEAT) return 'The hub’s heartbeat';
  if (resource === HUB_PINGS) return 'Web server';
  if (resource === CUT_OFF) return 'Check location cut off';
  const [family, part] = partsOf(resource);
  if (family === CERTIFICATE) return `Certificate for ${checkTitle(part)}`;
  if (family === DOMAIN) return `Domain ${checkTitle(part)}`;
  // `check:job:duration` can mean the job "duration", or the metric `duration` of a check named
  // "job". Only the kind of the alert tells which.
  if (family === CHECK && jobOf(part) && (kind ?? 'failed') === 'failed')
    return itemName('job', checkTitle(part));
  if (family === CHECK && !part.includes(':')) return itemName(family, checkTitle(part));
  if (family === NOTIFICATION) return `Notifications to ${part}`;
  if (family === LIST) return `Monitoring of “${part}”`;
  const isItem = part !== '' && (kind === 'failed' || family === 'event');
  return isItem ? itemName(family, part) : metricName(resource);
}

/** The server's summary of the problem: `Disk /var at 93%`. */
export const condition = (alert: AlertEntry): string => alert.text?.summary ?? rule(alert);

/** The cause of the problem as the server words it, such as `ffmpeg 81%`. It may be empty. */
export const cause = (alert: AlertEntry): string => alert.text?.cause ?? '';

const ENDS: Readonly<Record<EndReason, string>> = {
  recovered: 'Recovered',
  improved: 'Reduced to a warning',
  replaced: 'Replaced by another alert',
  host_removed: 'Host removed',
  rule_removed: 'Rule removed',
  forgotten: 'No longer monitored',
  gone: 'No longer reported',
  unknown: 'Ended',
};

const EDITS: Readonly<Record<AlertEdit, string>> = {
  threshold: 'Threshold changed',
  delay: 'Delay lengthened',
  schedule: 'Schedule changed',
  check: 'Recovered after an edit',
  removal: 'Removed',
  route: 'Channel or route removed',
  unknown: 'Settings changed',
};

/** Says how an alert ended. For a missing or unknown reason, it only says "Ended". */
export function end(
  reason: EndReason | undefined,
  { item, progress }: Pick<AlertEntry, 'item' | 'progress'> = {},
): string {
  if (reason === 'rule_removed' && progress?.paused) return 'Paused';
  if (reason === 'rule_removed' && progress?.expected_offline) return 'Often switched off';
  if (reason !== undefined && progress?.edit !== undefined) return EDITS[progress.edit];
  // Dismissing a missing device is stored as a change of the rules.
  if (reason === 'rule_removed' && item?.missing) return 'Dismissed';
  return (ENDS as Readonly<Partial<Record<string, string>>>)[reason ?? ''] ?? ENDS.unknown;
}

const HALF_A_YEAR_MS = 182 * 86_400_000;
const TODAY = new Intl.DateTimeFormat(undefined, format.CLOCK);
const OTHER_DAY = new Intl.DateTimeFormat(undefined, { ...format.DAY, ...format.CLOCK });

/** `03:12`, with the day unless it is today. */
export function moment(atMs: number, nowMs: number): string {
  // Use `localTime` for a distant time. It adds the year, and does not throw for a time outside the
  // range of `Date`.
  if (!(Math.abs(atMs - nowMs) < HALF_A_YEAR_MS)) return format.localTime(atMs);
  const isToday = new Date(atMs).toDateString() === new Date(nowMs).toDateString();
  return (isToday ? TODAY : OTHER_DAY).format(atMs);
}

/** When an active alert's values were measured: `as of 03:12`. Empty if it has none. */
export function asOf(alert: AlertEntry, nowMs: number): string {
  const hasValue =
    alert.kind !== 'flapping' && (alert.details?.value ?? alert.percentage) !== undefined;
  // A cleared alert's timestamp is the time of its end, not of its values.
  const isKnown = hasValue && alert.cleared_ms === undefined && !isDormant(alert);
  return isKnown ? `as of ${moment(alert.timestamp_ms, nowMs)}` : '';
}

/** `12 times since 22:10`; empty until the problem has returned, as in notifications. */
export function recurrence({ progress }: AlertEntry, nowMs: number): string {
  if (progress?.recurrence === undefined) return '';
  const { episodes, first_ms } = progress.recurrence;
  return episodes > 1 ? `${format.count(episodes)} times since ${moment(first_ms, nowMs)}` : '';
}

/**
 * Says whether the problem of an active, recurring alert is present now; empty for other alerts.
 */
export function presence(alert: AlertEntry): string {
  if (alert.progress?.recurrence === undefined || alert.cleared_ms !== undefined) return '';
  return isDormant(alert) ? 'Not failing now' : 'Failing now';
}

/** Explains why an alert has notified nobody; empty if that is not on purpose. */
export const unannounced = ({ progress }: AlertEntry): string =>
  progress?.unannounced ? 'not notified, as it is neither longer nor worse than before' : '';

/** Joins `presence` and `recurrence`: `not failing now, 12 times since 22:10`. May be empty. */
export const recurring = (alert: AlertEntry, nowMs: number): string =>
  [presence(alert).toLowerCase(), recurrence(alert, nowMs)].filter(Boolean).join(', ');

/** `CPU at 93% (as of 03:12)` */
function datedCondition(alert: AlertEntry): string {
  const time = recurring(alert, Date.now()) || asOf(alert, Date.now());
  return time === '' ? condition(alert) : `${condition(alert)} (${time})`;
}

export const CURRENT_VALUE = {
  now: (value: string) => `now ${value}`,
  fullestNow: (value: string) => `fullest disk now ${value}`,
};

export const BANNER = {
  /** `since 03:12 · now 95% · ffmpeg 81%` */
  details: (alert: AlertEntry, present: string, nowMs: number) =>
    [
      isDormant(alert) || recurrence(alert, nowMs)
        ? recurring(alert, nowMs)
        : `since ${moment(alert.since_ms, nowMs)}`,
      present || asOf(alert, nowMs),
      cause(alert),
    ]
      .filter(Boolean)
      .join(' · '),
  /** Shown instead of alerts when none of the listed ones is open. */
  calm: (total: number, open: number, alerting: AlertingState) =>
    total === 0
      ? NONE_ACTIVE[alerting]
      : `${alerts(total)}${open === 0 ? ', acknowledged or silenced' : ''}`,
  all: (open: number) => (open === 0 ? 'Show' : `${format.count(open)} open`),
} as const;

/** The rule that raised an alert: `CPU: threshold crossed`. */
export function rule({ kind, resource }: Pick<AlertEntry, 'kind' | 'resource'>): string {
  const word = kindName(kind);
  return resource === undefined ? word : `${resourceName(resource, kind)}: ${word.toLowerCase()}`;
}

/** The name of a kind of alert. A kind that only a newer server knows is shown as it was sent. */
export function kindName(kind: AlertKind): string {
  return (KIND_NAMES as Readonly<Partial<Record<string, string>>>)[kind] ?? kind;
}

export function hostName(host: string): string {
  if (host === CHECKS_HOST) return 'All checks';
  return host === PIPELINE_HOST ? 'Monitoring hub' : hostTitle(host);
}

/** The check that an alert is about, or else its host. */
export function subjectName(alert: Pick<AlertEntry, 'host' | 'resource'>): string {
  const check = checkOf(alert);
  return check === undefined ? hostName(alert.host) : checkTitle(check);
}

export function alerts(count: number): string {
  return `${format.count(count)} ${count === 1 ? 'alert' : 'alerts'}`;
}

/** Describes a host's active alerts. There are `count` of them, and `listed` has the newest. */
export function describeHostAlerts(count: number, listed: readonly AlertEntry[]): string {
  const shown = listed.slice(0, 5).map(datedCondition);
  const left = count - shown.length;
  if (left > 0 && shown.length > 0) shown.push(`${left} more`);
  return [alerts(count), shown.join(', ')].filter(Boolean).join(': ');
}

export const LIST_LABEL = 'Active alerts';

/** The heading of an empty list, which means that all is well only while alerting is on. */
export const NONE_ACTIVE: Readonly<Record<AlertingState, string>> = {
  on: 'No active alerts',
  off: 'No alerts can be raised',
  unknown: 'Alerts may be missing',
};

/** What a silence is for: `web-1`, `web-1, CPU` or `web-1, CPU: threshold crossed`. */
export function silenced({
  host,
  kind,
  resource,
}: Pick<Silence, 'host' | 'kind' | 'resource'>): string {
  if (host === CHECKS_HOST && resource !== undefined) {
    const group = silencedGroup({ host, resource });
    return group === undefined ? resourceName(resource) : `Group ${group}`;
  }
  const part = kind
    ? rule({ kind, ...(resource && { resource }) })
    : resource && resourceName(resource);
  return [hostName(host), part].filter(Boolean).join(', ');
}

/**
 * The badge for a host's silences; empty without any. A silence of one rule or resource is partial.
 */
export function silenceMark(silences: readonly Silence[]): string {
  if (silences.length === 0) return '';
  const isWhole = silences.some(({ kind, resource }) => (kind ?? resource) === undefined);
  return isWhole ? 'silenced' : 'partly silenced';
}

/**
 * Explains the badge from `silenceMark`, with a line for each of the first five silences: `web-1,
 * CPU: until 14:00, by Ada`.
 */
export function silenceLines(silences: readonly Silence[], nowMs: number): string {
  const line = (one: Silence) =>
    `${silenced(one)}: until ${moment(one.until_ms, nowMs)}, by ${one.by}`;
  return silences.slice(0, 5).map(line).join('\n');
}

/** Describes an alert's mark on a chart, with its start and end. */
export function mark(alert: AlertEntry): string {
  const until = alert.cleared_ms === undefined ? 'now' : format.localTime(alert.cleared_ms);
  const time = `${format.localTime(alert.since_ms)} – ${until}`;
  const ended = alert.reason && end(alert.reason, alert);
  return [condition(alert), cause(alert), time, recurrence(alert, Date.now()), ended]
    .filter(Boolean)
    .join(', ');
}

/** Describes a mark that several alerts share. */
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

export const NO_MARKS = 'Past alerts are missing in the charts.';

export const OLDER_MARKS =
  'Only the newest alerts of this range are marked. Choose a shorter range to see older ones.';

export const MARKS_LABEL = (chart: string) => `Alerts in the chart ${chart}`;
export const MARK_ACTION = (text: string) => `${text}. Zoom to it`;
