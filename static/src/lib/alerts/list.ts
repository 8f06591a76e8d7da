/**
 * Filters and sorts alerts, and builds the links to their subjects and history. The functions have
 * no side effects.
 */

import type { Grade } from '../fleet/levels';
import { compareNames } from '../fleet/names';
import type { AlertEntry } from '../generated';
import { formatHash, type Query } from '../route';
import { levelOfAlert, statusOfAlert } from './colour';
import { checkOf, isRealHost } from './kinds';
import { isDormant, startOf } from './recurrence';

export const TABS = ['active', 'history', 'silences'] as const;
export type AlertTab = (typeof TABS)[number];

export const ORDERS = ['level', 'newest', 'oldest', 'host', 'rule'] as const;
export type Order = (typeof ORDERS)[number];

/** A list with at most this many alerts is shown without filters. */
export const FEW_ALERTS = 8;

/** Selects alerts by exact values; `undefined` means any. */
export interface AlertSelector {
  readonly host?: string | undefined;
  readonly resource?: string | undefined;
  readonly kind?: string | undefined;
}

/** Returns `text` if it is among `choices`, and otherwise the first choice. */
export function oneOrFirst<T extends string>(choices: readonly [T, ...T[]], text?: string): T {
  return choices.find((choice) => choice === text) ?? choices[0];
}

export function isOfRule(alert: AlertEntry, { host, resource, kind }: AlertSelector): boolean {
  return (
    (host === undefined || alert.host === host) &&
    (resource === undefined || alert.resource === resource) &&
    (kind === undefined || alert.kind === kind)
  );
}

/** Whether an alert is neither acknowledged nor silenced. */
export function isOpen(alert: AlertEntry, serverNowMs: number): boolean {
  return alert.acknowledged === undefined && !isSilenced(alert, serverNowMs);
}

/** Whether none of the open alerts is worse than a warning. */
export const areWarnings = (list: readonly AlertEntry[]): boolean =>
  list.every((alert) => !isOpen(alert, 0) || (statusOfAlert(alert) ?? 'warning') === 'warning');

export function isSilenced({ silenced_until_ms }: AlertEntry, serverNowMs: number): boolean {
  return silenced_until_ms !== undefined && silenced_until_ms > serverNowMs;
}

/**
 * The grade of an alert (its level, or else offline or unknown), for the filter term `level:`.
 */
export function gradeOf(alert: AlertEntry): Grade {
  if (isDormant(alert)) return 'LOW';
  const { kind } = alert;
  return kind === 'silent' || kind === 'stopped' ? 'OFFLINE' : (levelOfAlert(alert) ?? 'UNKNOWN');
}

const RANK = { offline: 0, critical: 1, warning: 2, dormant: 3 } as const;

/** Ranks an alert by its severity. A pipeline alert affects all hosts, so it ranks as offline. */
function rank(alert: AlertEntry): number {
  const status = statusOfAlert(alert) ?? 'dormant';
  return RANK[alert.kind === 'pipeline' && status === 'critical' ? 'offline' : status];
}

const ruleOf = ({ kind, resource = '' }: AlertEntry) => `${kind} ${resource}`;
const newest = (a: AlertEntry, b: AlertEntry) => startOf(b) - startOf(a);

type NameOf = (alert: AlertEntry) => string;

const COMPARE: Readonly<Record<Order, (a: AlertEntry, b: AlertEntry, nameOf: NameOf) => number>> = {
  newest,
  oldest: (a, b) => newest(b, a),
  level: (a, b) => rank(a) - rank(b),
  host: (a, b, nameOf) => compareNames(nameOf(a), nameOf(b)),
  rule: (a, b) => compareNames(ruleOf(a), ruleOf(b)),
};

/**
 * Sorts alerts into three groups: open alerts whose problem is present now, open recurring alerts
 * that are between two episodes, and acknowledged or silenced alerts. `order` applies within each
 * group.
 */
export function ordered(
  list: readonly AlertEntry[],
  order: Order,
  serverNowMs: number,
  nameOf: NameOf = ({ host }) => host,
): AlertEntry[] {
  const groups = new Map(
    list.map((alert) => [alert, isOpen(alert, serverNowMs) ? Number(isDormant(alert)) : 2]),
  );
  return [...list].sort(
    (a, b) =>
      (groups.get(a) ?? 0) - (groups.get(b) ?? 0) ||
      COMPARE[order](a, b, nameOf) ||
      newest(a, b) ||
      (a.id < b.id ? -1 : 1),
  );
}

/** Up to `max` open alerts, the highest level first, without sorting all of `newestFirst`. */
export function mostUrgent(newestFirst: readonly AlertEntry[], max: number): AlertEntry[] {
  // `isOpen` gets 0 instead of the current time. That is enough, because the server removes
  // `silenced_until_ms` from an alert when its silence ends.
  const open = newestFirst.filter((alert) => isOpen(alert, 0));
  return Object.values(RANK)
    .flatMap((wanted) => open.filter((alert) => rank(alert) === wanted).slice(0, max))
    .slice(0, max);
}

/** The link to earlier alerts of the same rule and host. */
export function historyLink({ host, kind, resource = '' }: AlertEntry): string {
  return formatHash('alerts', { show: 'history', host, kind, resource });
}

/** The link to the check or host that an alert is about; `undefined` for a pseudo-host. */
export function subjectLink(alert: AlertEntry, query: Query = {}): string | undefined {
  const check = checkOf(alert);
  if (check !== undefined) return formatHash({ check }, query);
  return isRealHost(alert.host) ? formatHash({ host: alert.host }, query) : undefined;
}
