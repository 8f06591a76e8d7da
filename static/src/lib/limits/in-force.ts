/** Which limit or level holds for a metric and some hosts, and which narrower ones win over it. Pure. */

import { MAX_HISTORY_NAMES } from '../generated/constants';
import type { Table } from '../settings/values';
import { HOLDS } from './built-in';
import { comparePlaces, matches, NEW_GROUP, OF_HOST, type Entry } from './entries';
import { covers, includes, scopeKey, type Member, type Scope } from './scope';

/** A metric or a pattern, on some hosts. */
export interface Target {
  readonly metric: string;
  readonly scope: Scope;
}

export interface InForce {
  readonly values: Table;
  /** The last entry that sets the limit or level, or turns it on or off. */
  readonly origin: Entry | undefined;
}

const BOUNDS: readonly string[] = ['raise', 'clear', 'raise_below', 'clear_above'];

const hasLimit = (values: Table) => 'raise' in values || 'raise_below' in values;
const decides = ({ values }: Entry) => hasLimit(values) || 'enabled' in values || 'high' in values;

export const isOn = (values: Table): boolean => hasLimit(values) && values.enabled !== false;

export const isFor = (entry: Entry, { metric, scope }: Target): boolean =>
  entry.metric === metric && scopeKey(entry.scope) === scopeKey(scope);

/** What the page has set for exactly this target. */
export const pageEntry = (entries: readonly Entry[], target: Target): Entry | undefined =>
  entries.findLast((entry) => entry.source === 'page' && isFor(entry, target));

export function inForce(
  entries: readonly Entry[],
  { metric, scope }: Target,
  fleet: readonly Member[],
): InForce {
  let values: Table = HOLDS;
  let origin: Entry | undefined;
  // A sensor has the limit of the hottest one until it gets its own.
  const names = metric.startsWith('temperature:') ? [metric, 'temperature'] : [metric];
  for (const entry of entries) {
    const isMeant = names.some((name) => matches(entry.metric, name));
    if (!isMeant || !includes(entry.scope, scope, fleet)) continue;
    // Any limit replaces both earlier ones.
    const kept = Object.entries(values).filter(
      ([key]) => !hasLimit(entry.values) || !BOUNDS.includes(key),
    );
    values = { ...Object.fromEntries(kept), ...withClearAbove(entry.values) };
    if (decides(entry)) origin = entry;
  }
  return { values, origin };
}

/** Without `raise`, `clear` is another name of `clear_above`. */
function withClearAbove(values: Table): Table {
  const { clear, ...others } = values;
  return clear === undefined || 'raise' in values ? values : { clear_above: clear, ...others };
}

/** The same as it would be without what the page has set for this target. */
export function inherited(
  entries: readonly Entry[],
  target: Target,
  fleet: readonly Member[],
): InForce {
  const others = entries.filter((entry) => entry.source !== 'page' || !isFor(entry, target));
  return inForce(others, target, fleet);
}

/** The entries that would still win over one that the page sets for `target`, on some of its hosts. */
export function winners(
  entries: readonly Entry[],
  target: Target,
  fleet: readonly Member[],
): Entry[] {
  const { metric, scope } = target;
  const sibling = entries.find(
    (entry) => entry.source === 'page' && scopeKey(entry.scope) === scopeKey(scope),
  );
  const order = sibling?.order ?? { all: 0, group: NEW_GROUP, host: OF_HOST }[scope.kind];
  const members = fleet.filter((member) => covers(scope, member));
  const later = entries.filter(
    (entry) =>
      decides(entry) &&
      !isFor(entry, target) &&
      comparePlaces({ order, metric }, entry) < 0 &&
      (matches(entry.metric, metric) || matches(metric, entry.metric)) &&
      (includes(scope, entry.scope, fleet) ||
        includes(entry.scope, scope, fleet) ||
        members.some((member) => covers(entry.scope, member))),
  );
  return later.filter((entry) => later.findLast((other) => isFor(other, entry)) === entry);
}

/** The hosts that a count leaves out for their narrower limit. */
export interface LeftOutHosts {
  readonly hosts: readonly string[];
  /** Whether the count still includes something with a narrower limit: single items, or further hosts. */
  readonly isIncomplete: boolean;
}

export function leftOutOf(
  narrower: readonly Entry[],
  { metric, scope }: Target,
  fleet: readonly Member[],
): LeftOutHosts {
  const whole = narrower.filter((entry) => matches(entry.metric, metric));
  const all = fleet.filter(
    (one) => covers(scope, one) && whole.some((it) => covers(it.scope, one)),
  );
  return {
    hosts: all.slice(0, MAX_HISTORY_NAMES).map(({ host }) => host),
    isIncomplete: all.length > MAX_HISTORY_NAMES || whole.length < narrower.length,
  };
}

/** Every target that has an entry, once: those for all hosts first. */
export function targetsOf(entries: readonly Entry[]): Target[] {
  const shown = entries.filter((entry) => entry.source !== 'default' || decides(entry));
  const byKey = new Map(shown.map((entry) => [scopeKey(entry.scope) + entry.metric, entry]));
  const place = ({ metric }: Entry) => (['swap', 'memory', 'cpu'].indexOf(metric) + 1) * -1;
  const hostOf = ({ scope }: Entry) => (scope.kind === 'host' ? scope.host : '');
  return [...byKey.values()]
    .sort(
      (a, b) =>
        Math.max(0, a.order) - Math.max(0, b.order) ||
        hostOf(a).localeCompare(hostOf(b)) ||
        place(a) - place(b) ||
        a.metric.localeCompare(b.metric),
    )
    .map(({ metric, scope }) => ({ metric, scope }));
}
