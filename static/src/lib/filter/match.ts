/** Matches hosts and alerts against a filter. */

import { checkOf, isRealHost } from '../alerts/kinds';
import { checkTitle } from '../fleet/display-names.svelte';
import { levelOfNumber, type Grade } from '../fleet/levels';
import type { Store } from '../fleet/store';
import type { AlertEntry, Info } from '../generated';
import {
  alternatives,
  COMPARED,
  countedState,
  isCompared,
  itemKey,
  parseFilter,
  requestedItems,
  type Comparison,
  type Filter,
  type WantedItem,
  type WantedLabel,
} from './filter';
import { fitsPattern } from './glob';

/**
 * Returns a function that matches hosts by index; create it once for many hosts. `alerted` has the
 * hosts with active alerts. If `alerted` is omitted, as it is for a list of alerts, all hosts match
 * `has:alerts`.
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
  const excluded = filter.excluded.map((one) => matcher(one, store, serverNowMs, alerted));
  return (index) => {
    if (excluded.some((matches) => matches(index))) return false;
    if (levels.length > 0 && !levels.includes(gradeOf(store, index, serverNowMs))) return false;
    if (filter.hasAlerts && alerted?.has(index) === false) return false;
    if (!comparisons.every((holds) => holds(index))) return false;
    if (!items.every((has) => has(store.info(index)))) return false;
    if (filter.states.length > 0) {
      const states = [store.status(index, serverNowMs), store.freshness(index, serverNowMs)];
      if (!states.some((state) => filter.states.includes(state))) return false;
    }
    if (names.length + hosts.length + filter.labels.length === 0) return true;
    const info = store.info(index);
    if (info === undefined) return false;
    const subjectNames = [info.host.toLowerCase()];
    if (info.display_name !== undefined) subjectNames.push(info.display_name.toLowerCase());
    return (
      hosts.every((fits) => subjectNames.some(fits)) &&
      names.every(
        ([fits, fitsValue]) =>
          subjectNames.some(fits) ||
          Object.entries(info.labels ?? {}).some(([tag, value]) => fitsValue(value || tag)),
      ) &&
      filter.labels.every((label) => hasLabel(info, label))
    );
  };
}

/** The value that `level:` matches: the worse of a host's level of usage and its status. */
function gradeOf(store: Store, index: number, serverNowMs: number): Grade {
  const status = store.status(index, serverNowMs);
  const level = levelOfNumber(store.columns.level[index]);
  if (status === 'offline') return 'OFFLINE';
  if (status === 'paused') return 'UNKNOWN';
  // A stale HIGH still counts, but a stale lower level does not prove that the host is healthy.
  if (status === 'critical' || level === 'HIGH') return 'HIGH';
  if (store.freshness(index, serverNowMs) === 'late') return 'UNKNOWN';
  return status === 'warning' ? 'MEDIUM' : (level ?? 'UNKNOWN');
}

/**
 * Turns each plain word that matches no host into a search for a container with that name. A word
 * that does match a host keeps its meaning, so `db` does not find every host with a database.
 */
export function withContainerNames(filter: Filter, store: Store): Filter {
  const matchesNoHost = (name: string) =>
    /^[\w.-]+$/.test(name) &&
    ![...store.all()].some(matcher({ ...parseFilter(''), names: [name] }, store, 0));
  const containers = filter.names.filter(matchesNoHost);
  if (containers.length === 0) return filter;
  const items = containers.map((name) => ({ kind: 'container', name, state: undefined }));
  const names = filter.names.filter((name) => !containers.includes(name));
  return { ...filter, names, items: [...filter.items, ...items] };
}

/**
 * Returns a function that matches an alert by its host, even a host that is not in the fleet. An
 * alert about a check matches by the check's name.
 *
 * The function returns `undefined` if it cannot tell: the labels of a host outside the fleet are
 * unknown, and the server may not have responded to a search for items yet.
 */
export function alertMatcher(filter: Filter, store: Store, serverNowMs: number): AlertTest {
  const matches = termsMatcher({ ...filter, excluded: [] }, store, serverNowMs);
  const excluded = filter.excluded.map((one) => termsMatcher(one, store, serverNowMs));
  return (alert) => {
    const [isMatch, exclusions] = [matches(alert), excluded.map((test) => test(alert))];
    if (isMatch === false || exclusions.includes(true)) return false;
    // If a negated term cannot be decided, the whole result is uncertain, but only for a real host.
    // A check has no labels, so a negated label never excludes its alert.
    return exclusions.includes(undefined) && isRealHost(alert.host) ? undefined : isMatch;
  };
}

type AlertTest = (alert: Pick<AlertEntry, 'host' | 'resource'>) => boolean | undefined;

/** `alertMatcher` for a filter without negated terms. */
function termsMatcher(filter: Filter, store: Store, serverNowMs: number): AlertTest {
  // The item terms for which the server's search has not responded yet.
  const open = requestedItems(filter).filter((item) => !store.itemHosts.has(itemKey(item)));
  const items = filter.items.filter((item) => !open.includes(item));
  const matches = matcher({ ...filter, items }, store, serverNowMs);
  const names = [...filter.names, ...filter.hosts].map(nameTest);
  const allows = <T>(wanted: readonly T[], one: T) => wanted.length === 0 || wanted.includes(one);
  return (alert) => {
    const { host } = alert;
    const index = store.indexOf(host);
    if (index !== undefined) return matches(index) && (open.length === 0 ? true : undefined);
    const isOffline = store.isOffline(host);
    const check = checkOf(alert);
    const subjectNames = check === undefined ? [host] : [check, checkTitle(check)];
    const mayMatch =
      names.every((fits) => subjectNames.some((name) => fits(name.toLowerCase()))) &&
      allows(filter.levels, isOffline ? 'OFFLINE' : 'UNKNOWN') &&
      (allows(filter.states, isOffline ? 'offline' : 'late') ||
        (!isOffline && filter.states.includes('unknown'))) &&
      filter.comparisons.length + filter.items.length === 0;
    return mayMatch && filter.labels.length > 0 ? undefined : mayMatch;
  };
}

/** The index of the host that the filter names in full, or else up to the first dot. */
export function namedHost({ names, hosts }: Filter, store: Store): number | undefined {
  const typed = [...names, ...hosts];
  if (typed.length === 0) return undefined;
  const short: number[] = [];
  for (const index of store.all()) {
    const { host = '', display_name = '' } = store.info(index) ?? {};
    const name = host.toLowerCase();
    if (typed.includes(name) || typed.includes(display_name.toLowerCase())) return index;
    if (typed.includes(shortName(name))) short.push(index);
  }
  // `db-1` is ambiguous between `db-1.fra` and `db-1.ams`, but either is a better guess than
  // `db-10`, so take the first.
  return short[0];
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
    // In a list, a trailing number must match exactly: `web-1,web-2` does not match `web-10`.
    const whole = new RegExp(`${one.replace(/\W/g, '\\$&')}(?!\\d)`);
    return (name: string) => whole.test(name);
  });
  return (name) => tests.some((fits) => fits(name));
}

/** Matches label values. Many hosts share a value, so the results are cached. */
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
    const itemHosts = store.itemHosts.get(itemKey(item));
    return (info) => itemHosts?.has(info?.host ?? '') === true;
  }
  // `has:unknown` also matches a host whose whole list of items cannot be read, even if no single
  // item has the state unknown.
  return (info) =>
    Boolean(info?.items?.[state]) || (state === 'unknown' && Boolean(info?.items?.unknown_lists));
}

function comparisonTest({ metric, operator, bound }: Comparison, store: Store) {
  const column = isCompared(metric) ? store.columns[COMPARED[metric]] : undefined;
  // A 32-bit column holds 12.3 only approximately, so round the bound in the same way.
  const rounded = column instanceof Float32Array ? Math.fround(bound) : bound;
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
