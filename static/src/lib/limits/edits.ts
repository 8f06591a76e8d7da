/** Turns a limit or a level into edits of the page's file. Pure. */

import type { Edit } from '../generated/Edit';
import { tableAt, type Path, type Table } from '../settings/values';
import { entriesOf, groupsOf, inGroup, scopeOfGroup, SHORT_KEYS } from './entries';
import type { Tables, Topic } from './entries';
import { isFor, type Target } from './in-force';
import { isPattern, scopeKey } from './scope';

/** The shortest key of `metric` within the table of a scope. */
function keyOf(topic: Topic, metric: string): Path {
  const [short] = [...SHORT_KEYS].find(([, pattern]) => pattern === metric) ?? [];
  if (short !== undefined) return [short];
  const isDisk = metric.startsWith('disk:') && (topic === 'levels' || !isPattern(metric));
  return isDisk ? ['disks', metric.slice('disk:'.length)] : ['metrics', metric];
}

/** The path of its table in a refusal. */
export function pathOf(topic: Topic, target: Target): Path {
  const { scope } = target;
  const key = keyOf(topic, target.metric);
  if (scope.kind === 'group') return ['group', '*', ...inGroup(topic), ...key];
  return scope.kind === 'all' ? ['default', ...key] : ['host', scope.host, ...key];
}

/** `table` with `value` at `path`, or without it for `null`. A table that is empty then goes, too. */
function withValue(table: Table, [key = '', ...rest]: Path, value: Table | null): Table {
  const inner = rest.length === 0 ? value : withValue(tableAt(table, [key]), rest, value);
  const others = Object.entries(table).filter(([name]) => name !== key);
  const isGone = inner === null || Object.keys(inner).length === 0;
  return Object.fromEntries(isGone ? others : [...others, [key, inner]]);
}

/** Sets the page's `values` for `target`, or removes them with `null`. */
export function editsFor(
  topic: Topic,
  tables: Tables,
  target: Target,
  values: Table | null,
): Edit[] {
  const { scope } = target;
  const key = keyOf(topic, target.metric);
  const outdated = entriesOf(topic, tables).filter(
    (entry) => entry.source === 'page' && isFor(entry, target) && entry.key.join() !== key.join(),
  );
  const changes = [...outdated.map((entry) => [entry.key, null] as const), [key, values] as const];
  if (scope.kind !== 'group') {
    const table = scope.kind === 'all' ? ['default'] : ['host', scope.host];
    return changes.map(([path, value]) => ({ path: [...table, ...path], value }));
  }
  const groups = groupsOf(tables.page);
  const found = groups.findLastIndex((one) => scopeKey(scopeOfGroup(one)) === scopeKey(scope));
  const selection = {
    ...(scope.hosts.length > 0 && { hosts: scope.hosts }),
    ...(Object.keys(scope.labels).length > 0 && { labels: scope.labels }),
  };
  const group = changes.reduce<Table>(
    (table, [path, value]) => withValue(table, [...inGroup(topic), ...path], value),
    groups[found] ?? selection,
  );
  const isEmpty = Object.keys(group).every((name) => name === 'hosts' || name === 'labels');
  const list = groups.toSpliced(found < 0 ? groups.length : found, 1, ...(isEmpty ? [] : [group]));
  return [{ path: ['group'], value: list.length > 0 ? list : null }];
}
