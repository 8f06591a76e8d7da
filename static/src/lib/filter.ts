/**
 * The filter for hosts: reads its text into terms, and matches hosts against them.
 *
 * `level:high cpu>80 state:silent has:alerts role:web web-1,web-2 fra item:nginx`: a host must match
 * all terms. Any metric can be compared, as in `container:db:memory>2GiB`.
 * Several levels or states, and values with commas between them, mean any of them. Unreadable terms are
 * listed in `problems` and ignored, so that the others still filter.
 */

import { checkOf } from './alerts/kinds';
import type { AlertEntry } from './generated/AlertEntry';
import type { Info } from './generated/Info';
import type { ItemState } from './generated/ItemState';
import { fitsPattern, withoutBraces } from './glob';
import { GRADES, type Grade } from './levels';
import { isItemState } from './lists/states';
import { isMetricName } from './metrics';
import type { Columns, Freshness, Store } from './store';

/** The metrics that every row has, by their names in the filter. The server sends others on request. */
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

/** Why a term could not be read; `filterProblem` in `words/filter.ts` explains it. */
export interface FilterProblem {
  readonly term: string;
  readonly kind:
    | 'unknown-metric'
    | 'item'
    | 'level'
    | 'state'
    | 'has'
    | 'number'
    | 'operator'
    | 'label'
    | 'name';
}

export interface Comparison {
  /** A `ComparedName`, or the name of any metric. */
  readonly metric: string;
  readonly operator: Operator;
  readonly limit: number;
}

export interface WantedLabel {
  readonly name: string;
  /** Any of these, in lower case; an empty list means any value at all. */
  readonly values: readonly string[];
}

/** Items that a host must have one of; `undefined` means any. */
export interface WantedItem {
  readonly kind: string | undefined;
  /** A part of the name, in lower case. */
  readonly name: string | undefined;
  readonly state: ItemState | undefined;
}

export interface Filter {
  /**
   * Parts of a name or beginnings of a label's value, in lower case. With `*` for any text or `?` for
   * one character, the whole must match. Any of several with commas between them, or in braces:
   * `web-{1,2}`.
   */
  readonly names: readonly string[];
  /** The same for names alone: `host:db`, or `"db"`. */
  readonly hosts: readonly string[];
  readonly hasAlerts: boolean;
  /** Any of these; an empty list means all. */
  readonly levels: readonly Grade[];
  readonly states: readonly Freshness[];
  readonly comparisons: readonly Comparison[];
  readonly labels: readonly WantedLabel[];
  readonly items: readonly WantedItem[];
  readonly problems: readonly FilterProblem[];
}

const STATES: readonly Freshness[] = ['fresh', 'late', 'silent'];
const COMPARISON = /^([\w./-]+):?(>=|<=|>|<|=)(.*)$/;
/** The name has an item, which may have any character; blanks need quotes. */
const COMPARISON_OF_ITEM = /^([\w.-]+:.+?)(>=|<=|>|<|=)([^"'<>=]*)$/;
const ITEM = /^(?:([\w.-]+):)?(.*?)(?:=(\w*))?$/;
const KEYED = /^([\w./-]+)[:=](.*)$/;
/** A label with one of these names, or that of a figure, needs `label:` before it. */
const FIELDS = ['level', 'state', 'has', 'label', 'host', 'name', 'item'];
export const HAS_ALERTS = 'has:alerts';
/** Quoted and unquoted pieces without white space between them. */
const TERM = /(?:"[^"]*"?|'[^']*'|[^\s"])+/g;

/** Text in quotes, which stays as it is, and blanks that do not separate terms: `cpu > 80 %`. */
const LOOSE = /"[^"]*"?|'[^']*'|\s*(>=|<=|==|[≥≤><=])\s*|([:,])\s+|\s+(?=%)/g;
const EXACT: Readonly<Partial<Record<string, string>>> = { '≥': '>=', '≤': '<=', '==': '=' };

/** What names have, and what stands for it. */
const NAME = /^[\w.*?-]*$/;

/** Prefixes of units: `10M` is ten million, and `2GiB` is 2 × 1024³. */
const PREFIXES = ['', 'k', 'm', 'g', 't'];

export function parseFilter(text: string): Filter {
  const names: string[] = [];
  const hosts: string[] = [];
  let hasAlerts = false;
  const levels = new Set<Grade>();
  const states = new Set<Freshness>();
  const comparisons: Comparison[] = [];
  const labels: WantedLabel[] = [];
  const items: WantedItem[] = [];
  const problems: FilterProblem[] = [];

  for (const term of termsOf(text)) {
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
      if (typeof comparison === 'string') complain(comparison);
      else comparisons.push(comparison);
      continue;
    }
    const keyed = KEYED.exec(term);
    if (keyed !== null) {
      const [, key = '', quoted = ''] = keyed;
      const value = unquoted(quoted);
      switch (key.toLowerCase()) {
        case 'level':
          if (!addWords(value.toUpperCase(), GRADES, levels)) complain('level');
          break;
        case 'state':
          if (!addWords(value.toLowerCase(), STATES, states)) complain('state');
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
    problems,
  };
}

/** Whether a filter lets every host through. */
export function isEmpty(filter: Filter): boolean {
  const { names, hosts, hasAlerts, levels, states, comparisons, labels, items } = filter;
  const lists = [names, hosts, levels, states, comparisons, labels, items];
  return !hasAlerts && lists.every((terms) => terms.length === 0);
}

/** Whether new samples can change which hosts match. */
export function followsFigures({ levels, states, comparisons, items }: Filter): boolean {
  return levels.length + states.length + comparisons.length + items.length > 0;
}

/** The metrics of a filter that rows do not have. */
export function requestedMetrics({ comparisons }: Filter): string[] {
  return comparisons.map(({ metric }) => metric).filter((metric) => !isCompared(metric));
}

/** The items of a filter that the server must search for. Each host brings its own counts of problems. */
export function requestedItems({ items }: Filter): WantedItem[] {
  return items.filter((item) => countedState(item) === undefined);
}

/** The state of a term such as `has:failed`, which asks for nothing but a problem. */
function countedState({ kind, name, state }: WantedItem) {
  return (kind ?? name) === undefined && state !== 'ok' ? state : undefined;
}

/** Identifies the hosts with such an item in the store. */
export const itemKey = ({ kind, name, state }: WantedItem): string =>
  JSON.stringify([kind, name, state]);

/**
 * Returns a function that matches hosts by index; create it once for many hosts. `alerted` has the
 * hosts with active alerts. Without it, as in a list of alerts, all hosts match `has:alerts`.
 */
export function matcher(
  filter: Filter,
  store: Store,
  serverNowMs: number,
  alerted?: ReadonlySet<number>,
): (index: number) => boolean {
  const { levels } = filter;
  const hosts = filter.hosts.map(nameTest);
  const names = filter.names.map((wanted) => [nameTest(wanted), valueTest(wanted)] as const);
  const comparisons = filter.comparisons.map((one) => comparisonTest(one, store));
  const items = filter.items.map((item) => itemTest(item, store));
  return (index) => {
    if (levels.length > 0 && !levels.includes(store.grade(index, serverNowMs))) return false;
    if (filter.hasAlerts && alerted?.has(index) === false) return false;
    if (!comparisons.every((holds) => holds(index))) return false;
    if (!items.every((has) => has(store.info(index)))) return false;
    if (filter.states.length > 0) {
      if (!filter.states.includes(store.freshness(index, serverNowMs))) return false;
    }
    if (names.length + hosts.length + filter.labels.length === 0) return true;
    const info = store.info(index);
    if (info === undefined) return false;
    const name = info.host.toLowerCase();
    return (
      hosts.every((fits) => fits(name)) &&
      names.every(
        ([fits, fitsValue]) => fits(name) || Object.values(info.labels ?? {}).some(fitsValue),
      ) &&
      filter.labels.every((label) => hasLabel(info, label))
    );
  };
}

/**
 * Returns a function that matches alerts by their own host, also one that is not in the fleet. Its
 * answer is `undefined` when that depends on labels, which are not known of such a host, or on a search
 * for items that the server has not answered. The alert of a check matches by the name of the check.
 */
export function alertMatcher(
  filter: Filter,
  store: Store,
  serverNowMs: number,
): (alert: Pick<AlertEntry, 'host' | 'resource'>) => boolean | undefined {
  const open = requestedItems(filter).filter((item) => !store.owners.has(itemKey(item)));
  const items = filter.items.filter((item) => !open.includes(item));
  const matches = matcher({ ...filter, items }, store, serverNowMs);
  const names = [...filter.names, ...filter.hosts].map(nameTest);
  const allows = <T>(wanted: readonly T[], one: T) => wanted.length === 0 || wanted.includes(one);
  return (alert) => {
    const { host } = alert;
    const index = store.indexOf(host);
    if (index !== undefined) return matches(index) && (open.length === 0 ? true : undefined);
    const isSilent = store.isSilent(host);
    const mayMatch =
      names.every((fits) => fits((checkOf(alert) ?? host).toLowerCase())) &&
      allows(filter.levels, isSilent ? 'SILENT' : 'UNKNOWN') &&
      allows(filter.states, isSilent ? 'silent' : 'late') &&
      filter.comparisons.length + filter.items.length === 0;
    return mayMatch && filter.labels.length > 0 ? undefined : mayMatch;
  };
}

/** The host whose name is in the filter: in full, or else up to its first dot. */
export function namedHost({ names, hosts }: Filter, store: Store): number | undefined {
  const typed = [...names, ...hosts];
  if (typed.length === 0) return undefined;
  const short: number[] = [];
  for (const index of store.all()) {
    const name = store.info(index)?.host.toLowerCase() ?? '';
    if (typed.includes(name)) return index;
    if (typed.includes(shortName(name))) short.push(index);
  }
  // `db-1` names neither of `db-1.fra` and `db-1.ams`, but still fits them better than `db-10`.
  return short[0];
}

/** The term for a label, or without a value its beginning. */
export function labelTerm(name: string, value?: string): string {
  const isField = FIELDS.includes(name.toLowerCase()) || isCompared(name.toLowerCase());
  const start = isField ? `label:${name}=` : `${name}:`;
  if (value === undefined || /^[\w./-]+$/.test(value)) return start + (value ?? '');
  // A value cannot have quotes, so any character may stand in their places.
  return `${start}"${value.replace(/["'“”„]/g, '?')}"`;
}

/** The beginning of the term that compares a metric. */
export function metricTerm(name: string): string {
  const [, kind = '', rest = ''] = /^([^:]*:?)(.*)$/s.exec(name) ?? [];
  return `${kind}${quotedIfNeeded(rest)}>`;
}

/** A text as part of a term. */
export function quotedIfNeeded(text: string): string {
  if (/^[\w./:@-]*$/.test(text)) return text;
  return text.includes('"') ? `'${text}'` : `"${text}"`;
}

/** The filter's text with this value of a label in place of others. */
export function withLabel(text: string, name: string, value: string): string {
  const others = termsOf(text).filter((term) => parseFilter(term).labels[0]?.name !== name);
  return [...others, labelTerm(name, value)].join(' ');
}

/** The filter's text with or without `has:alerts`. */
export function withAlerts(text: string, hasAlerts: boolean): string {
  return withTerm(text, 'has', hasAlerts ? ['alerts'] : []);
}

/** The filter's text with other levels; all other terms stay as typed. */
export function withLevels(text: string, levels: readonly Grade[]): string {
  return withTerm(
    text,
    'level',
    levels.map((level) => level.toLowerCase()),
  );
}

/** The same for states. */
export function withStates(text: string, states: readonly Freshness[]): string {
  return withTerm(text, 'state', states);
}

function withTerm(text: string, key: string, values: readonly string[]): string {
  const others = termsOf(text).filter((term) => KEYED.exec(term)?.[1]?.toLowerCase() !== key);
  return (values.length > 0 ? [`${key}:${values.join(',')}`, ...others] : others).join(' ');
}

/** The terms of a filter, without blanks in them unless these are in quotes. */
function termsOf(text: string): string[] {
  const tidy = text
    .replace(/[“”„]/g, '"')
    .replace(LOOSE, (whole: string, operator?: string, separator?: string) => {
      if (operator !== undefined) return EXACT[operator] ?? operator;
      return separator ?? (/^["']/.test(whole) ? whole : '');
    });
  return tidy.match(TERM) ?? [];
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
  const value = unquoted(quoted);
  // In quotes, a comma is part of the value.
  return value === quoted ? alternatives(value.toLowerCase()) : [value.toLowerCase()];
}

/** `undefined` for a term that is no comparison, such as `role=db`. */
function parseComparison(term: string): Comparison | FilterProblem['kind'] | undefined {
  const [, quoted = '', operator, limitText = ''] =
    COMPARISON.exec(term) ?? COMPARISON_OF_ITEM.exec(term) ?? [];
  if (operator === undefined) return undefined;
  const hasItem = quoted.includes(':');
  const metric = hasItem ? quoted.replace(/"([^"]*)"|'([^']*)'/g, '$1$2') : quoted.toLowerCase();
  const limit = parseLimit(limitText);
  if (hasItem && FIELDS.includes(quoted.replace(/:.*/, '').toLowerCase())) return undefined;
  if (operator === '=' && !isCompared(metric) && (!hasItem || limit === undefined))
    return undefined;
  if (!isCompared(metric) && !isMetricName(metric)) return 'unknown-metric';
  return limit === undefined ? 'number' : { metric, operator: operator as Operator, limit };
}

function parseLimit(text: string): number | undefined {
  const [, digits, prefix = '', binary] =
    /^(-?\d+(?:\.\d+)?)(?:([kmgt])(i)?)?(?:%|°c|b?(?:\/s)?)$/i.exec(text) ?? [];
  if (digits === undefined) return undefined;
  return Number(digits) * (binary ? 1024 : 1000) ** PREFIXES.indexOf(prefix.toLowerCase());
}

/** `nginx`, `container:db`, `container:db=failed`, `service:=failed` */
function parseItem(text: string): WantedItem | undefined {
  const [, kind, quoted = '', word] = ITEM.exec(text) ?? [];
  const name = quoted.replace(/"([^"]*)"?|'([^']*)'/g, '$1$2').toLowerCase() || undefined;
  const state = word?.toLowerCase();
  if (state !== undefined && !isItemState(state)) return undefined;
  return (kind ?? name ?? state) === undefined ? undefined : { kind, name, state };
}

function isCompared(name: string): name is ComparedName {
  return Object.hasOwn(COMPARED, name);
}

function unquoted(text: string): string {
  return text.replace(/'([^']*)'/g, '$1').replaceAll('"', '');
}

/** Each text that one stands for: `web-1,web-2`, and `web-{1,2}` for the same. */
function alternatives(text: string): string[] {
  return withoutBraces(text).flatMap((one) => one.split(','));
}

const isPattern = (text: string) => /[*?]/.test(text);

function shortName(name: string): string {
  const dot = name.indexOf('.');
  return dot < 0 ? name : name.slice(0, dot);
}

function nameTest(wanted: string): (name: string) => boolean {
  const all = alternatives(wanted).filter((one) => one !== '');
  const tests = all.map((one) => {
    if (isPattern(one)) {
      return (name: string) => fitsPattern(one, name) || fitsPattern(one, shortName(name));
    }
    if (all.length === 1 || !/\d$/.test(one)) return (name: string) => name.includes(one);
    // A list means these hosts: `web-1,web-2` is without `web-10`.
    const whole = new RegExp(`${one.replace(/\W/g, '\\$&')}(?!\\d)`);
    return (name: string) => whole.test(name);
  });
  return (name) => tests.some((fits) => fits(name));
}

/** Many hosts share a value, so each is tested once. */
function valueTest(wanted: string): (value: string) => boolean {
  const patterns = alternatives(wanted)
    .filter((one) => one !== '')
    .map((one) => (isPattern(one) ? one : `${one}*`));
  const tested = new Map<string, boolean>();
  return (value) => {
    let fits = tested.get(value);
    if (fits === undefined) {
      fits = patterns.some((pattern) => fitsPattern(pattern, value.toLowerCase()));
      tested.set(value, fits);
    }
    return fits;
  };
}

function itemTest(item: WantedItem, store: Store): (info: Info | undefined) => boolean {
  const state = countedState(item);
  if (state === undefined) {
    const owners = store.owners.get(itemKey(item));
    return (info) => owners?.has(info?.host ?? '') === true;
  }
  // An unknown list may have no item with a state.
  return (info) =>
    Boolean(info?.items?.[state]) || (state === 'unknown' && Boolean(info?.items?.unknown_lists));
}

function comparisonTest({ metric, operator, limit }: Comparison, store: Store) {
  const column = isCompared(metric) ? store.columns[COMPARED[metric]] : undefined;
  // A 32-bit column holds 12.3 only roughly, so the limit is rounded in the same way.
  const rounded = column instanceof Float32Array ? Math.fround(limit) : limit;
  const at = (index: number) =>
    column ? (column[index] ?? NaN) : store.metrics.value(metric, store.info(index)?.host ?? '');
  switch (operator) {
    case '>':
      return (index: number) => at(index) > rounded;
    case '>=':
      return (index: number) => at(index) >= rounded;
    case '<':
      return (index: number) => at(index) < rounded;
    case '<=':
      return (index: number) => at(index) <= rounded;
    case '=':
      return (index: number) => at(index) === rounded;
  }
}

function hasLabel({ labels }: Info, { name, values }: WantedLabel): boolean {
  if (labels === undefined || !Object.hasOwn(labels, name)) return false;
  const value = labels[name]?.toLowerCase() ?? '';
  return values.length === 0 || values.some((wanted) => fitsPattern(wanted, value));
}
