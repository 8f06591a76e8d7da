/**
 * The limits and the levels in the tables of the settings, in the order in which they apply. Both have
 * the same precedence: all hosts, groups, one host; and within one table a name after a pattern. Pure.
 */

import { readMetric, STATE_COLUMN } from '../metrics';
import { isTable, tableAt, type Path, type Table } from '../settings/values';
import { LEVELS, LIMITS } from './built-in';
import { ALL, fitsGlob, isPattern, type Labels, type Scope } from './scope';

export type Topic = 'rules' | 'levels';

/** The tables of the operator's file and of the page. */
export interface Tables {
  readonly own: Table;
  readonly page: Table;
}

export interface Entry {
  readonly scope: Scope;
  readonly source: 'default' | 'file' | 'page';
  /** The name of a metric, or a pattern. */
  readonly metric: string;
  /** Where it stands in the table of its scope. */
  readonly key: Path;
  readonly values: Table;
  /** The place of that table; a higher one applies later. */
  readonly order: number;
}

/** The `order` of a group that the page adds, and that of single hosts. */
export const NEW_GROUP = 1e6;
export const OF_HOST = 2e6;

/** Keys that stand for a metric or a pattern. */
export const SHORT_KEYS: ReadonlyMap<string, string> = new Map([
  ['cpu', 'cpu'],
  ['memory', 'memory'],
  ['swap', 'swap'],
  ['disk', 'disk:*'],
  ['load', 'load'],
  ['iowait', 'cpu_iowait'],
  ['inodes', 'inodes:*'],
  ['temperature', 'temperature'],
  ['network', 'network:*'],
]);

/** Keys whose tables are by item, and how the names of their metrics begin. */
const BY_ITEM = [
  ['disks', 'disk:'],
  ['temperatures', 'temperature:'],
  ['networks', 'network:'],
  ['figures', 'figure:'],
  ['metrics', ''],
] as const;

/** The name of the metric that alerts call `resource`. */
export const metricOfResource = (resource: string): string =>
  resource === 'iowait' ? 'cpu_iowait' : resource;

function keysOf(table: Table): (readonly [metric: string, key: Path])[] {
  const short = Object.keys(table).flatMap((key) => {
    // In 0.1 the level of a disk had its name as a key.
    const metric = key.startsWith('disk:') ? key : SHORT_KEYS.get(key);
    return metric === undefined ? [] : [[metric, [key]] as const];
  });
  const named = BY_ITEM.flatMap(([key, prefix]) =>
    Object.keys(tableAt(table, [key])).map(
      (item) => [metricOfResource(prefix + item), [key, item]] as const,
    ),
  );
  return [...short, ...named];
}

/** The groups of a file. In 0.1 the list `host` had those of levels. */
export const groupsOf = (file: Table): Table[] =>
  [file.group, file.host].flatMap((list) => (Array.isArray(list) ? list.filter(isTable) : []));

export function scopeOfGroup(group: Table): Scope {
  const hosts = [group.hosts ?? group.pattern ?? []].flat().map(String);
  return { kind: 'group', hosts, labels: tableAt(group, ['labels']) as Labels };
}

/** Where a group has its table. */
export const inGroup = (topic: Topic): Path => (topic === 'rules' ? ['rules'] : []);

type Place = Pick<Entry, 'order' | 'metric'>;

/** Negative when `a` applies before `b`, so that `b` wins. */
export function comparePlaces(a: Place, b: Place): number {
  const rank = ({ metric }: Place) =>
    (isPattern(metric) ? 0 : 1e6) + metric.replace(/[*?]/g, '').length;
  return a.order - b.order || rank(a) - rank(b);
}

export function entriesOf(topic: Topic, { own, page }: Tables): Entry[] {
  const builtIn =
    topic === 'rules'
      ? LIMITS
      : Object.entries(LEVELS).map(
          ([key, values]) => [SHORT_KEYS.get(key) ?? key, values] as const,
        );
  const entries = builtIn.map(([metric, values]): Entry => ({
    scope: ALL,
    source: 'default',
    metric,
    key: [],
    values,
    order: -1,
  }));
  let groups = 0;
  for (const [source, file] of [['file', own] as const, ['page', page] as const]) {
    const add = (scope: Scope, order: number, table: Table) => {
      for (const [metric, key] of keysOf(table)) {
        entries.push({ scope, source, metric, key, values: tableAt(table, key), order });
      }
    };
    add(ALL, 0, tableAt(file, ['default']));
    for (const group of groupsOf(file)) {
      groups += 1;
      add(scopeOfGroup(group), groups, tableAt(group, inGroup(topic)));
    }
    for (const host of Object.keys(tableAt(file, ['host']))) {
      add({ kind: 'host', host }, OF_HOST, tableAt(file, ['host', host]));
    }
  }
  return entries.sort(comparePlaces);
}

/** Whether an entry for `pattern` applies to `metric`. A pattern fits itself and narrower ones. */
export function matches(pattern: string, metric: string): boolean {
  if (pattern === metric) return true;
  if (!isPattern(pattern)) return false;
  const { kind, item, column } = readMetric(metric);
  const [, kinds = '', rest] = /^([^:]*)(?::(.*))?$/s.exec(pattern) ?? [];
  if (!fitsGlob(kinds, kind)) return false;
  if (item === undefined || rest === undefined) return item === rest;
  if (column === undefined) return fitsGlob(rest, item);
  const [, items = '', columns = ''] = /^(.*):([^:]*)$/s.exec(rest) ?? [];
  const isMeant = column !== STATE_COLUMN || columns === STATE_COLUMN;
  return isMeant && fitsGlob(items, item) && fitsGlob(columns, column);
}
