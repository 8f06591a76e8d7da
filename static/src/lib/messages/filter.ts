/** Defines the texts of the host filter, and of the counts that can be clicked to filter. */

import { COMPARED, STATES, type FilterProblem } from '../filter/filter';
import type { UnknownLabel } from '../filter/suggest';
import type { Status } from '../fleet/status';
import * as format from '../format';
import { hosts, withoutStop } from './common';

export const STATUS_EXPLANATIONS: Readonly<Partial<Record<Status, string>>> = {
  offline: 'Hosts that have stopped reporting',
  critical: 'Hosts on which something has failed, or is beyond its alert threshold',
  unknown: 'Hosts that are late, report no usage, or have high usage while alerting is off',
};

export const ALL = 'All';
export const COUNTS_LABEL = 'Filter by status';

export const FILTER = {
  label: 'Filter hosts',
  placeholder: 'Search hosts, labels or containers',
  suggestions: 'Suggestions',
  help: 'Search syntax',
  examples: [
    ['web', 'part of a name, the start of a label or tag, or else a container'],
    ['web-1,web-2', 'any of them'],
    ['web-*', 'start of the name; ? is one character'],
    ['role:db', 'a label of the host'],
    ['label:prod', 'a tag, or a label with any value'],
    ['-web -role:db', 'hosts that do not match; also !web'],
    ['site:"New York"', 'a value with spaces'],
    ['has:alerts', 'hosts with active alerts'],
    ['state:critical,offline', 'also warning, unknown, paused, off, ok, late and fresh'],
    ['level:high', 'high usage, or critical; also medium, low, unknown and offline'],
    ['cpu>80', 'also >=, <, <= and ='],
    ['received>10M', 'bytes per second; also k and G'],
    ['container:db:memory>2GiB', 'any metric, by its name'],
    ['has:failed', 'a failed container, service or drive; also warning and unknown'],
    ['item:nginx', 'a container, service or drive by name'],
    ['item:service:nginx=failed', 'with its kind and its state'],
  ] as readonly (readonly [example: string, meaning: string])[],
  metrics: (names: readonly string[]) =>
    `Short names of metrics: ${names.join(', ')}. A host must match all terms.`,
  keys: 'Keys: / searches, Enter opens the first result, ↓ goes to the list. In the table, C, M and D sort by CPU, memory and disk, and Space selects a host to compare.',
} as const;

export const ACTIONS = {
  compare: 'Compare',
  compareTitle: 'Show these hosts on one chart',
  silence: 'Silence',
  silenceTitle: (label: string) => `Pause notifications of hosts with ${label}`,
} as const;

export function listed(count: number, total: number, isByContainer = false): string {
  const text = count === total ? hosts(total) : `${format.count(count)} of ${hosts(total)}`;
  return isByContainer && count > 0 ? `${text}, by container name` : text;
}

/** Says how many hosts are offline or late; empty when none is. */
export function offlineHosts(late: number, offline: number): string {
  const parts = [
    ...(offline > 0 ? [`${hosts(offline)} ${offline === 1 ? 'is' : 'are'} offline`] : []),
    ...(late > 0 ? [`${hosts(late)} ${late === 1 ? 'is' : 'are'} late`] : []),
  ];
  return parts.length === 0 ? '' : `${parts.join(', ')}.`;
}

/** Why a term of the filter is ignored, and what to type instead. */
export function filterProblem({ term, kind }: FilterProblem): string {
  switch (kind) {
    case 'level':
      return `Unknown level in “${term}”. Use high, medium, low, unknown or offline.`;
    case 'state':
      return `Unknown state in “${term}”. Use ${STATES.slice(0, -1).join(', ')} or ${STATES.at(-1) ?? ''}.`;
    case 'has':
      return `Unknown term “${term}”. Use has:alerts, has:failed, has:warning or has:unknown.`;
    case 'item':
      return `“${term}” needs a name or a state, as in item:nginx or item:service:nginx=failed.`;
    case 'number':
      return `“${term}” needs a number, as in cpu>80 or received>10M.`;
    case 'prefix':
      return `“${term}” counts in powers of 1000. For a size as shown here, write ${term}iB.`;
    case 'label':
      return `“${term}” needs a name, as in role:web.`;
    case 'negation':
      return `“${term}” needs a term right after it, as in ${term}web or ${term}role:db.`;
    case 'operator':
      return `“${term}” needs a comparison, as in cpu>80.`;
    case 'name':
      return `“${term}” cannot be searched for. Use letters, digits, “-”, “_”, “.”, “*” and “?”.`;
    case 'unknown-metric':
      return `Unknown metric in “${term}”. Use ${Object.keys(COMPARED).join(', ')}, or a name such as disk_free:/var.`;
  }
}

const MAX_NAMED = 8;

/** Says that no host has a label, and what to type instead. */
export function unknownLabel({ name, value, known }: UnknownLabel): string {
  const some = known.slice(0, MAX_NAMED).sort();
  if (value === undefined) {
    return `Unknown field “${name}”. Use ${[...some, 'level', 'state'].join(', ')} or has:alerts.`;
  }
  const more = known.length > MAX_NAMED ? ' and more' : '';
  return `No host has “${name}:${value}”. Hosts have ${some.join(', ')}${more}.`;
}

export const unknownMetric = (name: string) => `No host has the metric “${name}”. Check its name.`;

export const itemsFailed = (message: string | undefined) =>
  `Containers, services and drives could not be searched: ${withoutStop(message ?? 'the server cannot be reached')}.`;

export const NO_MATCH = {
  heading: 'No host matches',
  text: 'Change or clear the search.',
  action: 'Show all hosts',
};
