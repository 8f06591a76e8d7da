/** Groups and orders the hosts of the map, and counts each group's hosts by status. */

import { STATUSES, noCounts, type Counts, type Status } from '../fleet/status';

/** The grouping as the URL spells it. `level` groups by status. */
export type Grouping = 'none' | 'level' | 'name' | `label:${string}`;

/** What the hosts of a group have in common. */
export type GroupKind =
  /** The map is not grouped. */
  | 'all'
  | 'level'
  /** A name prefix. */
  | 'name'
  | 'label'
  /** The hosts lack the label. */
  | 'unlabelled'
  /** The rest: hosts that are alone in their group, and groups beyond `MAX_GROUPS`. */
  | 'others';

export interface Group {
  readonly kind: GroupKind;
  /** The status, name prefix or label value; empty for the other kinds. */
  readonly key: string;
  /** The position of the group's first host in `Arrangement.order`. */
  readonly first: number;
  /** The position after the group's last host. */
  readonly end: number;
}

export interface Arrangement {
  /** The index of the host at each position on the map. */
  readonly order: Uint32Array;
  readonly groups: readonly Group[];
}

/** What `arrange` needs of a host. */
export interface GroupableHost {
  readonly host: string;
  readonly labels?: Readonly<Record<string, string>>;
}

/** With more headings the map is hard to read; the smallest groups are merged instead. */
const MAX_GROUPS = 60;

/** Parses the grouping in a URL; an invalid one yields `none`. */
export function parseGrouping(text: string | null | undefined): Grouping {
  if (text === 'level' || text === 'name') return text;
  if (text?.startsWith('label:') && text.length > 'label:'.length) return text as Grouping;
  return 'none';
}

/**
 * The prefix by which a host name is grouped. Take the part of the name before the first dot, and
 * remove its trailing digits. If it has none, cut it after its last `-` or `_`. An IP address is
 * cut after its last dot. This gives `web-` for `web-12.example.com`, `db-` for `db-primary`, and
 * `10.0.0.` for `10.0.0.7`.
 */
export function namePart(host: string): string {
  const dot = host.indexOf('.');
  const label = dot < 0 ? host : host.slice(0, dot);
  const withoutDigits = trimDigits(label);
  if (withoutDigits === '') return host.slice(0, host.lastIndexOf('.') + 1);
  if (withoutDigits.length < label.length) return withoutDigits;
  const separator = Math.max(label.lastIndexOf('-'), label.lastIndexOf('_'));
  return separator > 0 ? label.slice(0, separator + 1) : label;
}

function trimDigits(text: string): string {
  let end = text.length;
  while (end > 0 && isDigit(text.charCodeAt(end - 1))) end -= 1;
  return text.slice(0, end);
}

function isDigit(code: number): boolean {
  return code >= 48 && code <= 57;
}

/**
 * Groups `hosts`, which are indices. Within each group they keep their order, usually by name.
 *
 * Statuses are sorted by urgency. Other groups are sorted by size and not by the status of their
 * hosts, so that a group stays where the user last saw it.
 */
export function arrange(
  hosts: readonly number[] | Uint32Array,
  grouping: Grouping,
  describe: (index: number) => GroupableHost | undefined,
  statusOf: (index: number) => Status,
): Arrangement {
  if (grouping === 'none') {
    const groups: Group[] =
      hosts.length === 0 ? [] : [{ kind: 'all', key: '', first: 0, end: hosts.length }];
    return { order: Uint32Array.from(hosts), groups };
  }
  if (grouping === 'level') return toArrangement(byStatus(hosts, statusOf));
  return toArrangement(byKey(hosts, grouping, describe));
}

interface Members {
  readonly kind: GroupKind;
  readonly key: string;
  readonly hosts: readonly number[];
}

function byStatus(hosts: Iterable<number>, statusOf: (index: number) => Status): Members[] {
  const members = STATUSES.map((key) => ({ kind: 'level' as const, key, hosts: [] as number[] }));
  for (const index of hosts) members[STATUSES.indexOf(statusOf(index))]?.hosts.push(index);
  return members.filter(({ hosts }) => hosts.length > 0);
}

function byKey(
  hosts: Iterable<number>,
  grouping: Exclude<Grouping, 'none' | 'level'>,
  describe: (index: number) => GroupableHost | undefined,
): Members[] {
  const label = grouping === 'name' ? undefined : grouping.slice('label:'.length);
  const members = new Map<string, number[]>();
  const unlabelled: number[] = [];
  for (const index of hosts) {
    const described = describe(index);
    if (described === undefined) continue;
    const key = label === undefined ? namePart(described.host) : labelOf(described.labels, label);
    if (key === undefined) {
      unlabelled.push(index);
      continue;
    }
    const group = members.get(key);
    if (group === undefined) members.set(key, [index]);
    else group.push(index);
  }

  const kind = label === undefined ? 'name' : 'label';
  const groups: Members[] = [...members].map(([key, hosts]) => ({ kind, key, hosts }));
  groups.sort((a, b) => b.hosts.length - a.hosts.length || (a.key < b.key ? -1 : 1));
  const kept = mergeOthers(groups, kind === 'name' ? 2 : 1);
  if (unlabelled.length > 0) kept.push({ kind: 'unlabelled', key: '', hosts: unlabelled });
  return kept;
}

/**
 * A label's value; `undefined` if the host lacks the label. `hasOwn` keeps a name such as
 * `constructor` from finding a built-in property.
 */
function labelOf(labels: GroupableHost['labels'], name: string): string | undefined {
  return labels !== undefined && Object.hasOwn(labels, name) ? labels[name] : undefined;
}

/**
 * Merges the groups that are too small or too many into "Others". `groups` has the largest first.
 */
function mergeOthers(groups: readonly Members[], smallest: number): Members[] {
  const tooSmall = groups.findIndex(({ hosts }) => hosts.length < smallest);
  const kept = Math.min(MAX_GROUPS, tooSmall < 0 ? groups.length : tooSmall);
  // If only one group would be merged, keep it under its own name instead of "Others".
  if (groups.length - kept < 2) return groups.slice();
  const hosts = groups.slice(kept).flatMap((group) => group.hosts);
  return [...groups.slice(0, kept), { kind: 'others', key: '', hosts }];
}

function toArrangement(members: readonly Members[]): Arrangement {
  const order = new Uint32Array(members.reduce((sum, { hosts }) => sum + hosts.length, 0));
  const groups: Group[] = [];
  let first = 0;
  for (const { kind, key, hosts } of members) {
    order.set(hosts, first);
    groups.push({ kind, key, first, end: first + hosts.length });
    first += hosts.length;
  }
  return { order, groups };
}

/** Whether two arrangements have the same hosts in the same order and groups. */
export function isSameArrangement(a: Arrangement, b: Arrangement): boolean {
  return (
    a.order.length === b.order.length &&
    a.groups.length === b.groups.length &&
    a.groups.every(({ kind, key, end }, i) => {
      const other = b.groups[i];
      return other?.kind === kind && other.key === key && other.end === end;
    }) &&
    a.order.every((index, position) => b.order[position] === index)
  );
}

export interface Tally {
  readonly hosts: number;
  readonly counts: Counts;
}

/** Counts the hosts of each group by status. */
export function tally(
  { order, groups }: Arrangement,
  statusOf: (index: number) => Status,
): Tally[] {
  return groups.map(({ first, end }) => {
    const counts = noCounts();
    for (const index of order.subarray(first, end)) counts[statusOf(index)] += 1;
    return { hosts: end - first, counts };
  });
}
