/**
 * Converts the subjects that a user picks, such as hosts and groups of checks, to and from route
 * filters and silences. The functions have no side effects.
 */

import type { Silence } from '../generated';
import { GROUP_RESOURCE } from '../generated/constants';
import { CHECK, checkOf, CHECKS_HOST, DOMAIN, silencedGroup } from './kinds';

export interface Subject {
  readonly kind: 'everything' | 'group' | 'host' | 'label' | 'check';
  /** A label is written as `role=db` or `prod`, and a job as `job:NAME`. */
  readonly name: string;
  readonly isDomain?: boolean;
}

export const EVERYTHING: Subject = { kind: 'everything', name: '' };

export const keyOf = ({ kind, name }: Subject): string => `${kind} ${name}`;

/** The field of an alert that has the name of each kind of subject. */
const FIELDS = { group: 'labels.group', host: 'host', check: 'check' } as const;
const LISTED_KINDS = Object.keys(FIELDS) as (keyof typeof FIELDS)[];

/** Quotes a value that has characters with a special meaning in filters. */
const quoted = (value: string) =>
  /^[\w./:-]+$/.test(value) ? value : `"${value.replace(/["\\*?]/g, '\\$&')}"`;

/** The filters of which one matches each alert of `subjects`. An empty filter matches all. */
export function filtersOf(subjects: readonly Subject[]): string[] {
  const named = (kind: Subject['kind']) =>
    subjects.flatMap((one) => (one.kind === kind ? one.name : []));
  if (named('everything').length > 0) return [''];
  return [
    ...LISTED_KINDS.filter((kind) => named(kind).length > 0).map(
      (kind) => `${FIELDS[kind]}=${named(kind).map(quoted).join('|')}`,
    ),
    ...named('label').map((label) => {
      const [name, value] = label.split(/=(.*)/s);
      return value === undefined ? `label:${label}` : `labels.${name ?? ''}=${quoted(value)}`;
    }),
  ];
}

/** The subjects for which `filtersOf` gives exactly this filter, if there are any. */
export function subjectsOf(filter: string): Subject[] | undefined {
  if (filter === '') return [EVERYTHING];
  const [, tag] = /^label:([\w./-]+)$/.exec(filter) ?? [];
  if (tag !== undefined) return [{ kind: 'label', name: tag }];
  const [field = '', written = ''] = filter.split(/=(.*)/s);
  const kind = LISTED_KINDS.find((one) => FIELDS[one] === field);
  const subjects = (written.match(/"(?:\\.|[^"\\])*"|[^|]+/g) ?? [])
    .map((value) => value.replace(/^"(.*)"$/, '$1').replace(/\\(.)/g, '$1'))
    .map((name): Subject => {
      return kind ? { kind, name } : { kind: 'label', name: `${field.slice(7)}=${name}` };
    });
  const [first, second] = filtersOf(subjects);
  return first === filter && second === undefined ? subjects : undefined;
}

export type Silenced = Pick<Silence, 'host' | 'resource'>;

/** The host and the resource of the silence of a host, a check or a group. */
export function silencedOf({ kind, name, isDomain }: Subject): Silenced {
  if (kind === 'host') return { host: name };
  const prefix = kind === 'group' ? GROUP_RESOURCE : `${isDomain ? DOMAIN : CHECK}:`;
  return { host: CHECKS_HOST, resource: prefix + name };
}

/** The inverse of `silencedOf`. */
export function subjectOf(silenced: Silenced): Subject {
  const [group, check] = [silencedGroup(silenced), checkOf(silenced)];
  if (group !== undefined) return { kind: 'group', name: group };
  if (check === undefined) return { kind: 'host', name: silenced.host };
  return { kind: 'check', name: check, isDomain: silenced.resource === `${DOMAIN}:${check}` };
}
