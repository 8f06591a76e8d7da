/** The words of lists: their panels on a host's page, and the view of all items. */

import * as format from '../format';
import type { HeldList } from '../generated/HeldList';
import type { ItemState } from '../generated/ItemState';
import type { UnknownReason } from '../generated/UnknownReason';
import { hosts, withoutStop } from './common';
import { columnName } from './metrics';

export const STATE_WORDS: Readonly<Record<ItemState, string>> = {
  failed: 'Failed',
  warning: 'Warning',
  unknown: 'Unknown',
  ok: 'OK',
};

export const items = (count: number) => `${format.count(count)} ${count === 1 ? 'item' : 'items'}`;

export const titleOf = ({ kind, title = '' }: { kind: string; title?: string }) =>
  title.trim() || kind;

export const factName = (name: string) => name.replaceAll('_', ' ');

/** A value in a table of items, where more digits would be noise: `12.3%`, `25 min`, `41 °C`. */
export function itemValue({ value, unit }: { value: number; unit: string }): string {
  if (unit === 's' && value >= 120) return format.seconds(value);
  if (unit === 'ms') return format.milliseconds(value);
  const isRounded = (unit === '%' || unit === 'd') && Math.abs(value) >= 0.05;
  return format.amount(isRounded ? Math.round(value * 10) / 10 : value, unit);
}

export const HEADINGS = {
  state: 'State',
  name: 'Name',
  since: 'Since',
  host: 'Host',
  kind: 'Kind',
  values: 'Values',
} as const;

export const PANEL = {
  search: (title: string) => `Search in ${title}`,
  placeholder: 'Search, or -not',
  caption: (title: string) => `${title}. The name of an item opens its charts.`,
  count: (shown: number, all: number) =>
    shown === all ? items(all) : `${format.count(shown)} of ${items(all)}`,
  showAll: (count: number) => `Show all ${items(count)}`,
  empty: 'The host lists nothing here.',
  noMatch: 'No item matches the search.',
  noValue: 'unknown',
  noState: 'No state',
  hint: 'Choose the name of an item to see its charts.',
  omitted: (count: number) =>
    `This list was too long, so ${items(count)} ${count === 1 ? 'is' : 'are'} left out and unknown.`,
  old: 'No new samples of this host arrive, so this is the last known list.',
} as const;

export const CHARTS = {
  label: (name: string) => `Charts of ${name}`,
  close: 'Close charts',
  check: 'All places and uptime',
  gone: 'The host no longer lists this item. The charts show its history.',
  none: 'The host does not list this item, and history has nothing of it.',
} as const;

export const STACK = {
  heading: (list: { kind: string; title?: string }, column: string) =>
    `${titleOf(list)}: ${columnName(column)}`,
  others: 'Others',
} as const;

export const WHILE_FAILED = '1 while failed';

/** Before a text that the host wrote. */
export const HOST_SAYS = 'The host reports:';

const REASONS: Readonly<Record<UnknownReason, string>> = {
  error: 'cannot be read',
  stale: 'is out of date',
  silent: 'is unknown, as its host is offline',
};

export const unknownList = (reason: UnknownReason) => `The list ${REASONS[reason]}.`;

/** Why the items of a list are unknown; `ageMs` is the age of the list. */
export function whyUnknown(reason: UnknownReason, ageMs: number, everyMs: number): string {
  if (reason !== 'stale') return unknownList(reason);
  const due = `one is due every ${format.duration(everyMs)}`;
  return `${unknownList(reason)} The last one came ${format.age(ageMs)} ago; ${due}.`;
}

export const PROBLEMS_LABEL = 'Lists that need attention';

export const RUNNING_LABEL = 'What runs on this host';

const MAX_NAMED = 3;

/** `3 items: db, mail, web`, `12 items` */
export function summaryOf({ list }: HeldList): string {
  const names = list.items.map(({ name }) => name).sort();
  return items(names.length) + (names.length <= MAX_NAMED ? `: ${names.join(', ')}` : '');
}

/** `Failed: mail, queue. Warning: db.` */
export function problemsOf({ list, unknown }: HeldList): string {
  if (unknown !== undefined) return unknownList(unknown);
  const sentences = (['failed', 'warning', 'unknown'] as const).flatMap((wanted) => {
    const names = list.items.filter(({ state }) => state === wanted).map(({ name }) => name);
    const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : '';
    const named = names.slice(0, MAX_NAMED).join(', ');
    return names.length === 0 ? [] : [`${STATE_WORDS[wanted]}: ${named}${more}.`];
  });
  if (list.omitted) sentences.push(`Left out: ${items(list.omitted)}.`);
  return sentences.join(' ');
}

export const FLEET = {
  heading: 'Items',
  text: 'Services, containers and everything else that hosts list.',
  search: 'Search items',
  placeholder: 'Name, host, text or -not',
  kind: 'Kind',
  anyKind: 'All kinds',
  states: 'Show items by state',
  anyState: 'All',
  caption: 'Items of all hosts, the worst first',
  listed: (shown: number, total: number, hostCount: number) =>
    `${shown < total ? `The first ${format.count(shown)} of ` : ''}${items(total)} on ${hosts(hostCount)}`,
  valuesAt: (atMs: number) => `Values at ${format.recentTime(atMs, Date.now())}`,
  groupBy: (fact: string) => `Group by ${factName(fact)}`,
  group: (fact: string, name: string | undefined) => name ?? `No ${factName(fact)}`,
  inGroup: (total: number, hostCount: number) => `${items(total)} on ${hosts(hostCount)}`,
  more: 'Show more',
  unknownLists: (count: number) =>
    `${format.count(count)} ${count === 1 ? 'list is' : 'lists are'} unknown, so failed items may be missing here`,
  omitted: (count: number) => `Hosts left out ${items(count)} of lists that were too long.`,
  old: 'The page is not live, so these are the last known items.',
  failed: (sentence: string | undefined) =>
    `The items could not be loaded: ${withoutStop(sentence ?? 'the server cannot be reached')}.`,
} as const;

export const NO_ITEMS = {
  heading: 'No host lists anything',
  text: 'Failed services appear here, and the items of every list that a tracker or a script sends.',
};

export const NO_MATCH = {
  heading: 'No item matches',
  text: 'The filters above hide all items.',
  action: 'Show all items',
};
