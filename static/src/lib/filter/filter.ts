/**
 * Parses and edits the text of the host filter.
 *
 * A filter is a list of terms, and a host must match all of them:
 * `level:high cpu>80 state:offline has:alerts role:web web-1,web-2 fra item:nginx`.
 * Any metric can be compared, as in `container:db:memory>2GiB`. `-term` and `!term` match the hosts
 * that `term` does not match.
 *
 * Several levels or states, and values separated by commas, match any of them. Invalid terms are
 * listed in `problems` and ignored, so that the other terms still filter.
 */

import { GRADES, type Grade } from '../fleet/levels';
import { STATUSES, type Status } from '../fleet/status';
import type { Columns, Freshness } from '../fleet/store';
import type { ItemState } from '../generated';
import { isItemState } from '../lists/states';
import { isMetricName } from '../metrics';
import { withoutBraces } from './glob';

/**
 * The metrics that the server always sends for every host. The keys are their names in the filter,
 * and the values are their columns in the store. Other metrics are sent only on request.
 */
export const COMPARED = {
  cpu: 'cpu',
  memory: 'memory',
  swap: 'swap',
  disk: 'disk',
  load: 'load',
  received: 'receivedBps',
  sent: 'transmittedBps',
  temperature: 'temperature',
} as const satisfies Record<string, keyof Columns>;

export type ComparedName = keyof typeof COMPARED;
export type Operator = '>' | '>=' | '<' | '<=' | '=';

/** Why a term is invalid or ambiguous. `filterProblem` in `messages/filter.ts` has the messages. */
export interface FilterProblem {
  readonly term: string;
  readonly kind:
    | 'unknown-metric'
    | 'item'
    | 'level'
    | 'state'
    | 'has'
    | 'number'
    | 'prefix'
    | 'operator'
    | 'label'
    | 'name'
    | 'negation';
}

export interface Comparison {
  /** A `ComparedName`, or the name of any metric. */
  readonly metric: string;
  readonly operator: Operator;
  readonly bound: number;
}

export interface WantedLabel {
  readonly name: string;
  /** The accepted values, in lower case. An empty list accepts any value. */
  readonly values: readonly string[];
}

/**
 * A host must have an item, such as a container or a service, that matches these fields.
 * `undefined` matches anything.
 */
export interface WantedItem {
  readonly kind: string | undefined;
  /** A part of the name, in lower case. */
  readonly name: string | undefined;
  readonly state: ItemState | undefined;
}

export interface Filter {
  /**
   * The bare terms, in lower case. Each matches part of a host's name, or the start of a label's
   * value. A term with the wildcards `*` or `?` must match the whole text. Commas and braces list
   * alternatives, as in `web-{1,2}`.
   */
  readonly names: readonly string[];
  /** Like `names`, but matched only against host names: `host:db`, or `"db"`. */
  readonly hosts: readonly string[];
  readonly hasAlerts: boolean;
  /** The accepted values of `level:`. An empty list accepts all. */
  readonly levels: readonly Grade[];
  readonly states: readonly State[];
  readonly comparisons: readonly Comparison[];
  readonly labels: readonly WantedLabel[];
  readonly items: readonly WantedItem[];
  /**
   * A filter for each negated term; a host must match none of them. A negated level is not listed
   * here, but removed from `levels`.
   */
  readonly excluded: readonly Filter[];
  readonly problems: readonly FilterProblem[];
}

/** A value of `state:`, which is a host's status or says how fresh its values are. */
export type State = Status | Freshness;

export const STATES: readonly State[] = [...STATUSES, 'late', 'fresh'];
const COMPARISON = /^([\w./-]+):?(>=|<=|>|<|=)(.*)$/;
/**
 * A comparison of an item's metric, such as `container:db:memory>2GiB`. The item's name may contain
 * any character, but spaces need quotes.
 */
const COMPARISON_OF_ITEM = /^([\w.-]+:.+?)(>=|<=|>|<|=)([^"'<>=]*)$/;
const ITEM = /^(?:([\w.-]+):)?(.*?)(?:=(\w*))?$/;
const KEYED = /^([\w./-]+)[:=](.*)$/;
/**
 * The reserved keys. A label whose name is one of these, or a key of `COMPARED`, must be written as
 * `label:NAME=VALUE`.
 */
const FIELDS = ['level', 'state', 'has', 'label', 'host', 'name', 'item'];
export const HAS_ALERTS = 'has:alerts';
/** Quoted and unquoted pieces without white space between them. */
const TERM = /(?:"[^"]*"?|'[^']*'|[^\s"])+/g;

/**
 * Matches the spaces that do not separate terms, as in `cpu > 80 %`. It also matches quoted text,
 * so that this can be skipped.
 */
const LOOSE = /"[^"]*"?|'[^']*'|\s*(>=|<=|==|[≥≤><=])\s*|([:,])\s+|\s+(?=%)/g;
const EXACT: Readonly<Partial<Record<string, string>>> = { '≥': '>=', '≤': '<=', '==': '=' };

/** The prefix of a negated term. */
export const NEGATION = /^[-!]/;

/**
 * The characters allowed in a name term. They cover host names, most display names and wildcards.
 */
const NAME = /^[\w.*? '&+#\P{ASCII}-]*$/u;

/** Prefixes of units: `10M` is ten million, and `2GiB` is 2 × 1024³. */
const PREFIXES = ['', 'k', 'm', 'g', 't'];

export function parseFilter(text: string): Filter {
  const terms = termsOf(text);
  const filter = parseTerms(terms.filter((term) => !NEGATION.test(term)));
  const problems = [...filter.problems];
  const excluded: Filter[] = [];
  let { levels } = filter;
  for (const term of terms.filter((one) => NEGATION.test(one))) {
    const negated = parseTerms([term.slice(1)]);
    const rest = (levels.length > 0 ? levels : GRADES).filter(
      (one) => !negated.levels.includes(one),
    );
    if (isEmpty(negated)) problems.push({ term, kind: negated.problems[0]?.kind ?? 'negation' });
    else if (negated.levels.length === 0) excluded.push(negated);
    // Express a negated level as the remaining levels, so that a list of alerts can compare them
    // with each alert's own level.
    else if (rest.length > 0) levels = rest;
    // No level remains. An empty `levels` would accept every host, so exclude all instead.
    else excluded.push({ ...negated, levels: GRADES });
  }
  return { ...filter, levels, excluded, problems };
}

function parseTerms(terms: readonly string[]): Filter {
  const names: string[] = [];
  const hosts: string[] = [];
  let hasAlerts = false;
  const levels = new Set<Grade>();
  const states = new Set<State>();
  const comparisons: Comparison[] = [];
  const labels: WantedLabel[] = [];
  const items: WantedItem[] = [];
  const problems: FilterProblem[] = [];

  for (const term of terms) {
    const complain = (kind: FilterProblem['kind']) => problems.push({ term, kind });
    const addName = (quoted: string, list: string[]) => {
      const name = unquoted(quoted).toLowerCase();
      if (!alternatives(name).every((one) => NAME.test(one))) complain('name');
      else if (name !== '') list.push(name);
    };
    const addItem = (quoted: string, problem: FilterProblem['kind']) => {
      const item = parseItem(quoted);
      if (item === undefined) complain(problem);
      else items.push(item);
    };
    // A term in quotes is always a name.
    if (/^(?:"|'.*')/.test(term)) {
      addName(term, hosts);
      continue;
    }
    const comparison = parseComparison(term);
    if (comparison !== undefined) {
      // A string is the kind of problem that makes the comparison invalid.
      if (typeof comparison === 'string') complain(comparison);
      else comparisons.push(comparison);
      if (
        // Warn about `2G`, which means powers of 1000, as the user may have meant `2GiB`.
        typeof comparison !== 'string' &&
        !isCompared(comparison.metric) &&
        /\d[mgt]$/i.test(term)
      )
        complain('prefix');
      continue;
    }
    const keyed = KEYED.exec(term);
    if (keyed !== null) {
      const [, key = '', quoted = ''] = keyed;
      const value = unquoted(quoted);
      switch (key.toLowerCase()) {
        case 'level':
          if (!addWords(silentAsOffline(value).toUpperCase(), GRADES, levels)) complain('level');
          break;
        case 'state':
          if (!addWords(silentAsOffline(value).toLowerCase(), STATES, states)) complain('state');
          break;
        case 'has':
          if (/^alerts?$/i.test(value)) hasAlerts = true;
          else addItem(isItemState(value.toLowerCase()) ? `=${value}` : '', 'has');
          break;
        case 'item':
          addItem(quoted, 'item');
          break;
        case 'label': {
          const label = parseLabel(quoted);
          if (label === undefined) complain('label');
          else labels.push(label);
          break;
        }
        case 'host':
        case 'name':
          addName(quoted, hosts);
          break;
        default:
          if (isCompared(key.toLowerCase())) complain('operator');
          else labels.push({ name: key, values: quoted === '' ? [] : valuesOf(quoted) });
      }
      continue;
    }
    addName(term, names);
  }
  return {
    names,
    hosts,
    hasAlerts,
    levels: [...levels],
    states: [...states],
    comparisons,
    labels,
    items,
    excluded: [],
    problems,
  };
}

/** Whether a filter has no terms, and so matches every host. */
export function isEmpty(filter: Filter): boolean {
  const { names, hosts, hasAlerts, levels, states, comparisons, labels, items } = filter;
  const lists = [names, hosts, levels, states, comparisons, labels, items, filter.excluded];
  return !hasAlerts && lists.every((terms) => terms.length === 0);
}

/** Whether new samples can change which hosts match. */
export function dependsOnSamples({
  levels,
  states,
  comparisons,
  items,
  excluded,
}: Filter): boolean {
  const sampleTerms = levels.length + states.length + comparisons.length + items.length;
  return sampleTerms > 0 || excluded.some(dependsOnSamples);
}

/** Whether alerts can change which hosts match. */
export const dependsOnAlerts = (filter: Filter): boolean =>
  withExcluded(filter).some(({ hasAlerts }) => hasAlerts);

/** A filter, followed by the filters of its negated terms. */
export const withExcluded = (filter: Filter): Filter[] => [filter, ...filter.excluded];

/** The metrics in a filter that are not in `COMPARED`, and so must be requested from the server. */
export function requestedMetrics(filter: Filter): string[] {
  const comparisons = withExcluded(filter).flatMap((one) => one.comparisons);
  return comparisons.map(({ metric }) => metric).filter((metric) => !isCompared(metric));
}

/**
 * The item terms that the server must search for. Terms such as `has:failed` need no search,
 * because the live data already says how many items of each host have a problem.
 */
export function requestedItems(filter: Filter): WantedItem[] {
  const items = withExcluded(filter).flatMap((one) => one.items);
  return items.filter((item) => countedState(item) === undefined);
}

/** The state of a term such as `has:failed`, which names a problem but no kind or item. */
export function countedState({ kind, name, state }: WantedItem) {
  return (kind ?? name) === undefined && state !== 'ok' ? state : undefined;
}

/** The key of an item term in `Store.itemHosts`. */
export const itemKey = ({ kind, name, state }: WantedItem): string =>
  JSON.stringify([kind, name, state]);

/**
 * The filter term for a label or a tag. Without a value, returns the term's prefix, such as
 * `role:`.
 */
export function labelTerm(name: string, value?: string): string {
  if (value === '') return `label:${name}`;
  const isField = FIELDS.includes(name.toLowerCase()) || isCompared(name.toLowerCase());
  const start = isField ? `label:${name}=` : `${name}:`;
  if (value === undefined || /^[\w./-]+$/.test(value)) return start + (value ?? '');
  // A quoted value cannot contain quotes, so replace them with the wildcard `?`.
  return `${start}"${value.replace(/["'“”„]/g, '?')}"`;
}

/** The prefix of a term that compares a metric, such as `disk:/var>`. */
export function metricTerm(name: string): string {
  const [, kind = '', rest = ''] = /^([^:]*:?)(.*)$/s.exec(name) ?? [];
  return `${kind}${quotedIfNeeded(rest)}>`;
}

/** Quotes a text if it has characters that would break a term. */
export function quotedIfNeeded(text: string): string {
  if (/^[\w./:@-]*$/.test(text)) return text;
  return text.includes('"') ? `'${text}'` : `"${text}"`;
}

/** Edits a filter's text so that it selects this value of a label, instead of any other. */
export function withLabel(text: string, name: string, value: string): string {
  const others = termsOf(text).filter((term) => parseFilter(term).labels[0]?.name !== name);
  return [...others, labelTerm(name, value)].join(' ');
}

/** Replaces the states in a filter's text. All other terms stay as typed. */
export function withStates(text: string, states: readonly State[]): string {
  const keyOf = (term: string) => KEYED.exec(term.replace(NEGATION, ''))?.[1]?.toLowerCase();
  const others = termsOf(text).filter((term) => keyOf(term) !== 'state');
  return (states.length > 0 ? [`state:${states.join(',')}`, ...others] : others).join(' ');
}

/**
 * A filter accepts `silent` for "offline" too, because alert rules and older links use that word.
 */
const silentAsOffline = (words: string) => words.replace(/silent/gi, 'offline');

/** Splits a filter's text into terms, and removes their spaces outside quotes. */
function termsOf(text: string): string[] {
  const tidy = text
    .replace(/[“”„]/g, '"')
    .replace(LOOSE, (whole: string, operator?: string, separator?: string) => {
      if (operator !== undefined) return EXACT[operator] ?? operator;
      return separator ?? (/^["']/.test(whole) ? whole : '');
    });
  return (tidy.match(TERM) ?? []).map(fromRoute);
}

const RISING = ['low', 'medium', 'high'];

/** Translates a term in the syntax of notification routes, such as `labels.role!=db|web`. */
function fromRoute(term: string): string {
  const [, side, equal, level = ''] = /^level([<>])(=?)(low|medium|high)$/i.exec(term) ?? [];
  if (side !== undefined) {
    const at = RISING.indexOf(level.toLowerCase());
    return `level:${RISING.filter((_, one) => (one === at ? equal === '=' : one > at === (side === '>'))).join()}`;
  }
  const [, minus, label, field, not, values = ''] =
    /^([-!])?(labels\.)?([\w./-]+)(!)?=(.*)$/.exec(term) ?? [];
  if (field === undefined) return term;
  // After `labels.`, a comma is part of the value.
  const kept = (one: string) => (label && /^[^"{]*,/.test(one) ? `"${one}"` : one);
  const all = (values.match(/(?:"[^"]*"?|'[^']*'|[^|])+/g) ?? []).map(kept);
  return `${!minus === !not ? '' : '-'}${label ? 'label:' : ''}${field}=${all.join()}`;
}

function addWords<T extends string>(text: string, allowed: readonly T[], found: Set<T>): boolean {
  const words = text.split(',').filter((word) => word !== '');
  if (words.length === 0 || !words.every((word) => (allowed as readonly string[]).includes(word))) {
    return false;
  }
  for (const word of words) found.add(word as T);
  return true;
}

function parseLabel(text: string): WantedLabel | undefined {
  const mark = text.indexOf('=');
  const name = unquoted(mark < 0 ? text : text.slice(0, mark));
  if (name === '') return undefined;
  return { name, values: mark < 0 ? [] : valuesOf(text.slice(mark + 1)) };
}

function valuesOf(quoted: string): string[] {
  const text = quoted.toLowerCase();
  if (unquoted(text) === text) return alternatives(text);
  // In quotes, a comma is part of the value.
  return (text.match(/(?:"[^"]*"?|'[^']*'|[^,])+/g) ?? []).map(unquoted);
}

/**
 * Parses a comparison, or says what is wrong with it. `undefined` for other terms, like `role=db`.
 */
function parseComparison(term: string): Comparison | FilterProblem['kind'] | undefined {
  const [, quoted = '', operator, valueText = ''] =
    COMPARISON.exec(term) ?? COMPARISON_OF_ITEM.exec(term) ?? [];
  if (operator === undefined) return undefined;
  const hasItem = quoted.includes(':');
  const metric = hasItem ? quoted.replace(/"([^"]*)"|'([^']*)'/g, '$1$2') : quoted.toLowerCase();
  const bound = parseQuantity(valueText);
  if (hasItem && FIELDS.includes(quoted.replace(/:.*/, '').toLowerCase())) return undefined;
  if (operator === '=' && !isCompared(metric) && (!hasItem || bound === undefined))
    return undefined;
  if (!isCompared(metric) && !isMetricName(metric)) return 'unknown-metric';
  return bound === undefined ? 'number' : { metric, operator: operator as Operator, bound };
}

function parseQuantity(text: string): number | undefined {
  const [, digits, prefix = '', binary] =
    /^(-?\d+(?:\.\d+)?)(?:([kmgt])(i)?)?(?:%|°c|bps|(?:bit|b)?(?:\/s)?)$/i.exec(text) ?? [];
  if (digits === undefined) return undefined;
  const factor = (binary ? 1024 : 1000) ** PREFIXES.indexOf(prefix.toLowerCase());
  return (Number(digits) * factor) / (/bit/i.test(text) || text.endsWith('bps') ? 8 : 1);
}

/** Parses an item term: `nginx`, `container:db`, `container:db=failed` or `service:=failed`. */
function parseItem(text: string): WantedItem | undefined {
  const [, kind, quoted = '', word] = ITEM.exec(text) ?? [];
  const name = quoted.replace(/"([^"]*)"?|'([^']*)'/g, '$1$2').toLowerCase() || undefined;
  const state = word?.toLowerCase();
  if (state !== undefined && !isItemState(state)) return undefined;
  return (kind ?? name ?? state) === undefined ? undefined : { kind, name, state };
}

export function isCompared(name: string): name is ComparedName {
  return Object.hasOwn(COMPARED, name);
}

function unquoted(text: string): string {
  return text.replace(/'([^']*)'/g, '$1').replaceAll('"', '');
}

/** Expands commas and braces: `web-1,web-2` and `web-{1,2}` both yield `web-1` and `web-2`. */
export function alternatives(text: string): string[] {
  return withoutBraces(text).flatMap((one) => one.split(','));
}
