/**
 * Reads the settings of the offline alert from the alert rules, and converts its form to edits. The
 * functions have no side effects.
 */

import { fitsPattern, withoutBraces } from '../filter/glob';
import type { Edit, Labels, PartSettings } from '../generated';
import { tableAt, valueAt, type Path } from '../settings/values';

type Tables = Pick<PartSettings, 'own' | 'page'>;

export interface Offline {
  readonly isEnabled: boolean;
  readonly isEnabledForShutdown: boolean;
  readonly isOftenOff: boolean;
  readonly delay: string;
  /** The delay after a clean shutdown, which the tracker announces. */
  readonly shutdownDelay: string;
}

export const OFFLINE_PATHS: Readonly<Record<keyof Offline, Path>> = {
  isEnabled: ['silent', 'enabled'],
  isEnabledForShutdown: ['stopped', 'enabled'],
  isOftenOff: ['expected_offline'],
  delay: ['silent', 'at_least'],
  shutdownDelay: ['stopped', 'hold'],
};

const DEFAULTS: Offline = {
  isEnabled: true,
  isEnabledForShutdown: true,
  isOftenOff: false,
  delay: '15s',
  shutdownDelay: '1m',
};

/** The path of the table for `host`, or for all hosts. */
export const tablePath = (host?: string): Path => (host ? ['host', host] : ['default']);

function isInGroup(group: unknown, host: string, labels: Labels): boolean {
  const patterns = [valueAt(group, ['hosts']) ?? '*'].flat().map(String).flatMap(withoutBraces);
  return (
    patterns.some((pattern) => fitsPattern(pattern, host)) &&
    Object.entries(tableAt(group, ['labels'])).every(([name, value]) => labels[name] === value)
  );
}

/** The tables that apply, each overriding those before it. The last is the one that is edited. */
function tablesFor({ own, page }: Tables, host: string | undefined, labels: Labels): unknown[] {
  const defaults = [own.default, page.default];
  if (host === undefined) return defaults;
  const groups = [own.group, page.group].flat().filter((group) => isInGroup(group, host, labels));
  return [
    ...defaults,
    ...groups.map((group) => valueAt(group, ['rules'])),
    ...[own, page].map((file) => valueAt(file, tablePath(host))),
  ];
}

function merged(tables: readonly unknown[]): Offline {
  const entries = Object.entries(OFFLINE_PATHS).flatMap(([key, path]) => {
    const value = tables.map((table) => valueAt(table, path)).findLast((one) => one !== undefined);
    return value === undefined ? [] : [[key, typeof value === 'number' ? `${value}s` : value]];
  });
  return { ...DEFAULTS, ...(Object.fromEntries(entries) as Partial<Offline>) };
}

/** The effective settings for `host`, or for all hosts. */
export const offlineOf = (files: Tables, host: string | undefined, labels: Labels): Offline =>
  merged(tablesFor(files, host, labels));

/** The hosts that have offline settings of their own, sorted by name. */
export function offlineHosts({ own, page }: Tables): string[] {
  const entries = [own, page].flatMap((file) => Object.entries(tableAt(file, ['host'])));
  const isSet = (table: unknown) =>
    Object.values(OFFLINE_PATHS).some((path) => valueAt(table, path) !== undefined);
  return [...new Set(entries.flatMap(([host, table]) => (isSet(table) ? host : [])))].sort();
}

/** The edits for the `changed` fields. A value that is empty or inherited anyway is removed. */
export function offlineEdits(
  files: Tables,
  host: string | undefined,
  labels: Labels,
  changed: Partial<Offline>,
): Edit[] {
  const tables = tablesFor(files, host, labels);
  const inherited = merged(tables.slice(0, -1));
  return (Object.keys(changed) as (keyof Offline)[]).flatMap((key) => {
    const value = changed[key] === '' || changed[key] === inherited[key] ? null : changed[key];
    const isStored = value === (valueAt(tables.at(-1), OFFLINE_PATHS[key]) ?? null);
    return isStored ? [] : { path: [...tablePath(host), ...OFFLINE_PATHS[key]], value };
  });
}
