/** Defines the texts of the picker of hosts, labels, checks and groups. */

import type { Subject } from '../alerts/subjects';
import { checkTitle } from '../fleet/display-names.svelte';
import * as format from '../format';
import type { Matches } from '../generated';
import { hostName } from './alerts';

const MAX_NAMED = 6;

/** `nas, Films and 3 more` */
function some(names: readonly string[], total = names.length): string {
  const named = names.slice(0, MAX_NAMED);
  const more = total > named.length ? ` and ${format.count(total - named.length)} more` : '';
  return named.join(', ') + more;
}

export function subjectTitle({ kind, name }: Subject): string {
  if (kind === 'everything') return 'Everything';
  return kind === 'host' ? hostName(name) : kind === 'check' ? checkTitle(name) : name;
}

/** `nas, group Media, hosts with role=db` */
export function subjectsName(subjects: readonly Subject[]): string {
  const before: Partial<Record<Subject['kind'], string>> = {
    group: 'group ',
    label: 'hosts with ',
  };
  return some(subjects.map((one) => (before[one.kind] ?? '') + subjectTitle(one)));
}

export const PICKER = {
  appliesTo: 'Applies to',
  search: 'Find a host, label, check or group',
  kinds: {
    everything: '',
    group: 'Groups of checks',
    host: 'Hosts',
    label: 'Hosts by label',
    check: 'Checks and jobs',
  },
  more: (count: number) => `Search to find ${format.count(count)} more`,
  none: 'Choose at least one, or Everything',
  unknown: (typed: string) => `No host, label, check or group is called “${typed}”`,
  unticked: (typed: string) => `Tick what you mean by “${typed}”, or empty this field`,
  later: 'A group includes checks that join it later.',
  matches: ({ hosts, checks, total }: Matches) =>
    `Matches now: ${some([...hosts.map(hostName), ...checks.map(checkTitle)], total)}.`,
  unmatched: (subjects: readonly Subject[]) => `Nothing matches ${subjectsName(subjects)} now.`,
  noMatch: 'This matches no host, check or job now.',
} as const;
