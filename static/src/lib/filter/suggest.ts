/**
 * Completes the last term of a filter, and checks its labels against the fleet. The functions have
 * no side effects.
 */

import type { FleetMetric } from '../generated';
import { readMetric, STATE_COLUMN } from '../metrics';
import type { Catalogue } from './catalogue';
import {
  COMPARED,
  HAS_ALERTS,
  isEmpty,
  labelTerm,
  metricTerm,
  NEGATION,
  quotedIfNeeded,
  STATES,
  withExcluded,
  type Filter,
} from './filter';
import { fitsPattern } from './glob';

export interface Suggestion {
  /** A whole term, or the beginning of one, such as `role:` or `cpu>`. */
  readonly term: string;
  /** The number of hosts with this label or metric. */
  readonly hosts?: number;
}

const MAX_SUGGESTIONS = 8;

const FIELDS = [
  'level:',
  'state:',
  HAS_ALERTS,
  'item:',
  ...Object.keys(COMPARED).map((name) => `${name}>`),
];

const VALUES = [
  ...['high', 'medium', 'low', 'unknown', 'offline'].map((level) => `level:${level}`),
  ...STATES.map((state) => `state:${state}`),
  HAS_ALERTS,
  ...['failed', 'warning', 'unknown'].map((state) => `has:${state}`),
];

/** The term that is being typed. A space inside open quotes does not end it. */
const lastTerm = (text: string) =>
  (text.match(/(?:"[^"]*"?|[^\s"])+|\s+/g)?.at(-1) ?? '').trimStart();

/**
 * Metrics are suggested from this many characters on. A shorter term is more likely the beginning
 * of a host name.
 */
const MIN_METRIC_LENGTH = 3;

/**
 * The search text for loading the metrics that `suggest` needs. It changes only at a colon, so most
 * keystrokes cause no request.
 */
export function metricsWanted(text: string): string | undefined {
  const typed = lastTerm(text).replace(NEGATION, '').replace(/["']/g, '');
  if (typed.length < MIN_METRIC_LENGTH || /[<>=]/.test(typed)) return undefined;
  return /^item:/i.test(typed) ? `:${STATE_COLUMN}` : typed.slice(0, typed.lastIndexOf(':') + 1);
}

/**
 * Suggests the metrics that begin with `typed`, or only their kinds until a colon is typed. After
 * `item:`, it suggests items.
 */
function metricSuggestions(typed: string, metrics: readonly FleetMetric[]): Suggestion[] {
  if (typed.length < MIN_METRIC_LENGTH) return [];
  if (typed.startsWith('item:')) {
    return metrics.flatMap(({ name, hosts }) => {
      const { kind, item = '', column } = readMetric(name);
      const fits = `${kind}:${item}`.toLowerCase().includes(typed.slice('item:'.length));
      const term = `item:${kind}:${quotedIfNeeded(item)}`;
      return fits && column === STATE_COLUMN ? [{ term, hosts }] : [];
    });
  }
  return metrics
    .filter(({ name }) => name.toLowerCase().startsWith(typed))
    .map(({ name, hosts }) =>
      name.includes(':') && !typed.includes(':')
        ? { term: name.slice(0, name.indexOf(':') + 1) }
        : { term: metricTerm(name), hosts },
    );
}

/** Terms that could replace the last one of `text`, the best first. */
export function suggest(
  text: string,
  catalogue: Catalogue,
  metrics: readonly FleetMetric[] = [],
): Suggestion[] {
  const typed = lastTerm(text).toLowerCase();
  const [sign = ''] = NEGATION.exec(typed) ?? [];
  const found = completions(typed.slice(sign.length), catalogue, metrics);
  // Omit the host count of a negated term: it would count the hosts that are excluded.
  return sign === '' ? found : found.map(({ term }) => ({ term: sign + term }));
}

const isTag = (values: ReadonlyMap<string, number>) => values.size === 1 && values.has('');

function completions(
  typed: string,
  { labels }: Catalogue,
  metrics: readonly FleetMetric[],
): Suggestion[] {
  const [, field, start = ''] =
    /^(?:label:)?(?:([^:=]+)[:=])?(.*)$/.exec(typed.replaceAll('"', '')) ?? [];
  const names = [...labels].flatMap(([name, values]) => (isTag(values) ? [] : labelTerm(name)));
  const isBegun = field !== undefined || start !== '';
  const fields = field === undefined ? [...names, ...FIELDS] : [];
  const terms = [
    ...fields.filter((term) => term.replace('label:', '').toLowerCase().startsWith(start)),
    ...VALUES.filter((term) => isBegun && term.includes(`${field ?? ''}:${start}`)),
  ];
  const ranked: { term: string; hosts: number; rank: number }[] = [];
  for (const [name, values] of isBegun ? labels : []) {
    if (field !== undefined && field !== name.toLowerCase()) continue;
    for (const [value, hosts] of values) {
      const rank = rankOf((value || name).toLowerCase(), start);
      if (rank >= 0) ranked.push({ term: labelTerm(name, value), hosts, rank });
    }
  }
  ranked.sort((a, b) => a.rank - b.rank || b.hosts - a.hosts);
  const unique = new Map<string, Suggestion>();
  for (const one of [
    ...terms.map((term) => ({ term })),
    ...ranked.slice(0, MAX_SUGGESTIONS + 1),
    ...metricSuggestions(typed.replace(/["']/g, ''), metrics),
  ]) {
    if (one.term.toLowerCase() !== typed && !unique.has(one.term)) unique.set(one.term, one);
  }
  return [...unique.values()].slice(0, MAX_SUGGESTIONS);
}

/**
 * How well `typed` matches: 0 as a prefix, 1 as a substring, 2 as an abbreviation (`db` for
 * `database`), and -1 not at all.
 */
function rankOf(value: string, typed: string): number {
  if (value.startsWith(typed)) return 0;
  if (typed.length > 1 && value.includes(typed)) return 1;
  const mayFit = value.startsWith(typed.charAt(0)) && /^[a-z]+$/.test(typed);
  return mayFit && fitsPattern(typed.replace(/./g, '$&*'), value) ? 2 : -1;
}

/** Replaces the last term of `text` with a suggestion. A complete term is followed by a space. */
export function completed(text: string, term: string): string {
  const before = text.slice(0, text.length - lastTerm(text).length);
  return `${before}${term}${/[:=>]$/.test(term) ? '' : ' '}`;
}

/** A label in a filter that no host has. */
export interface UnknownLabel {
  readonly name: string;
  /** The unknown value; absent when the name itself is unknown. */
  readonly value?: string;
  /** The names or values that hosts have instead. */
  readonly known: readonly string[];
}

export function unknownLabel(filter: Filter, { labels }: Catalogue): UnknownLabel | undefined {
  for (const { name, values } of withExcluded(filter).flatMap((one) => one.labels)) {
    const known = [...(labels.get(name)?.keys() ?? [])];
    if (known.length === 0) return { name, known: [...labels.keys()] };
    const isKnown = (wanted: string) => known.some((one) => fitsPattern(wanted, one.toLowerCase()));
    if (values.length > 0 && !values.some(isKnown)) return { name, value: values.join(), known };
  }
  return undefined;
}

/**
 * If the filter is one label and nothing else, returns it as the hosts spell it: `role=db`, or a
 * tag.
 */
export function onlyLabel(filter: Filter, { labels }: Catalogue): string | undefined {
  const [label, ...others] = filter.labels;
  if (label === undefined || filter.problems.length > 0) return undefined;
  if (!isEmpty({ ...filter, labels: others })) return undefined;
  const known = labels.get(label.name);
  if (known && isTag(known) && label.values.length === 0) return label.name;
  if (label.values.length !== 1) return undefined;
  const values = [...(known?.keys() ?? [])].filter(
    (value) => value.toLowerCase() === label.values[0],
  );
  // Return nothing if the fleet has both `db` and `DB`. The filter ignores case and lists the hosts
  // of both, but either spelling alone would cover only some of them.
  return values.length === 1 ? `${label.name}=${values.join()}` : undefined;
}
