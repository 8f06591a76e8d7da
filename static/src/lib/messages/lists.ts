/** Defines the texts for containers, services, drives and other items, of one host or the fleet. */

import * as format from '../format';
import type { HostList, ItemState, UnknownReason } from '../generated';
import { titleOf } from '../lists/kinds';
import { hosts, withoutStop } from './common';
import { columnName } from './metrics';

export const STATE_NAMES: Readonly<Record<ItemState, string>> = {
  failed: 'Failed',
  warning: 'Warning',
  unknown: 'Unknown',
  ok: 'OK',
};

/** Replaces "OK" for an item that uses CPU or memory, such as a container. */
export const RUNNING = 'Running';

/** The host's description of an item's state; empty if it only repeats the badge "Running". */
export const stateText = (text = '') => (text === RUNNING.toLowerCase() ? '' : text);

export const factName = (name: string) => name.replaceAll('_', ' ');

/** The name and the text of a fact, as they are shown: `every_ms` becomes `every` and `30 s`. */
export const factPair = (name: string, text: string): string[] =>
  name.endsWith('_ms') && /^\d{1,9}$/.test(text)
    ? [factName(name.slice(0, -3)), format.duration(Number(text))]
    : [factName(name), text];

/** Lower-cases a title for use in a sentence, but keeps acronyms: `containers`, `ZFS pools`. */
const inSentence = (title: string) => title.replace(/^.(?![A-Z])/, (first) => first.toLowerCase());

/** A value in a table of items, where more digits would be noise: `12.3%`, `25 min`, `41 °C`. */
export function itemValue({ value, unit }: { value: number; unit: string }): string {
  if (unit === 's' && value >= 120) return format.seconds(value);
  if (unit === 'ms') return format.milliseconds(value);
  if (unit === '%') return format.percentage(value);
  if (unit === 'B' || unit === 'B/s') return format.alike([value], unit)(value);
  const isRounded = unit === 'd' && Math.abs(value) >= 0.05;
  return format.amount(isRounded ? Math.round(value * 10) / 10 : value, unit);
}

export const HEADINGS = {
  state: 'State',
  name: 'Name',
  since: 'Since',
  host: 'Host',
  kind: 'Type',
  values: 'Details',
} as const;

export const PANEL = {
  search: (title: string) => `Search ${inSentence(title)}`,
  placeholder: 'Search',
  searchHint: 'A word after a minus sign excludes its matches.',
  options: (title: string) => `Options for ${inSentence(title)}`,
  allColumns: 'Show all columns',
  mainColumns: 'Show fewer columns',
  count: (shown: number, all: number) =>
    `${shown === all ? '' : `${format.count(shown)} of `}${format.count(all)}`,
  showAll: (count: number) => `Show all ${format.count(count)}`,
  empty: 'Nothing to report.',
  noMatch: 'Nothing matches the search.',
  omitted: (count: number) =>
    `The state of ${format.count(count)} more is unknown, because there are too many to send.`,
  notListed: (count: number) =>
    `There are too many to send, so the list lacks ${format.count(count)} more.`,
  stoppedOmitted: (count: number) =>
    `All that run are listed. Of the stopped ones, the list lacks ${format.count(count)} more.`,
  old: 'This host is not reporting, so these are the last known values.',
  status: 'Status',
} as const;

const DATE_AND_HOUR = new Intl.DateTimeFormat(undefined, {
  ...format.DAY,
  year: 'numeric',
  ...format.CLOCK,
});

export const REMOVED = {
  running: 'Stopped or removed',
  others: 'No longer reported',
  lastSeen: 'Last seen',
  /** The time is approximate, because history knows only the hour. */
  when: (hourMs: number) => (hourMs > 0 ? `about ${DATE_AND_HOUR.format(hourMs)}` : 'unknown'),
  lastDay: 'Show its last day',
} as const;

export const ITEM = {
  label: (name: string) => `Charts of ${name}`,
  back: (title: string) => `Back to ${inSentence(title)}`,
  check: 'All locations and uptime',
  none: 'The host does not report this, and there is no history of it.',
} as const;

export const STACK = {
  heading: (list: { kind: string; title?: string }, column: string) =>
    `${titleOf(list)}: ${columnName(column)}`,
  others: 'Others',
} as const;

export const WHILE_FAILED = '1 while failed';

/** Introduces a text that came from the host. */
export const HOST_SAYS = 'The host reports:';

export const UNKNOWN_REASONS: Readonly<Record<UnknownReason, string>> = {
  error: 'The data cannot be read.',
  stale: 'The data is out of date.',
  silent: 'The host is offline.',
};

/** Why the items of a list are unknown; `ageMs` is the age of the list. */
export function whyUnknown(reason: UnknownReason, ageMs: number, everyMs: number): string {
  if (reason !== 'stale') return UNKNOWN_REASONS[reason];
  const due = `one is due every ${format.duration(everyMs)}`;
  return `${UNKNOWN_REASONS.stale} The last update was ${format.age(ageMs)} ago; ${due}.`;
}

export const PROBLEMS_LABEL = 'Problems without an alert';

const MAX_NAMED = 3;

/** `Failed: mail, queue. Warning: db.` */
export function problemsOf({ list, unknown, unknown_omitted }: HostList): string {
  if (unknown !== undefined) return UNKNOWN_REASONS[unknown];
  const sentences = (['failed', 'warning', 'unknown'] as const).flatMap((wanted) => {
    const names = list.items.filter(({ state }) => state === wanted).map(({ name }) => name);
    const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : '';
    const named = names.slice(0, MAX_NAMED).join(', ');
    return names.length === 0 ? [] : [`${STATE_NAMES[wanted]}: ${named}${more}.`];
  });
  if (unknown_omitted) sentences.push(PANEL.omitted(unknown_omitted));
  return sentences.join(' ');
}

export const FLEET = {
  everything: 'Inventory',
  containers: 'Containers',
  tabs: 'Types',
  all: 'All',
  listed: (shown: number, total: number, hostCount: number) =>
    `${PANEL.count(shown, total)} on ${hosts(hostCount)}`,
  groupBy: (fact: string) => `Group by ${factName(fact)}`,
  group: (fact: string, name: string | undefined) => name ?? `No ${factName(fact)}`,
  more: 'Show more',
  unknownLists: (count: number) =>
    `${format.count(count)} ${count === 1 ? 'source is' : 'sources are'} unavailable, so failures may be missing here`,
  old: 'The dashboard is disconnected, so these are the last known values.',
  failed: (message: string | undefined) =>
    `The table could not be loaded: ${withoutStop(message ?? 'the server cannot be reached')}.`,
} as const;

export const NO_CONTAINERS = {
  heading: 'No containers yet',
  text: 'Docker, Podman, Kubernetes and LXC containers appear here as soon as they run on a monitored host. Names, health and restarts need the inspector on that host.',
  manual: 'How to monitor containers',
};

export const NO_ITEMS = {
  heading: 'Nothing to show yet',
  text: 'Containers, failed services, drives and other hardware appear here when a host reports them.',
};

export const NO_MATCH = {
  heading: 'Nothing matches',
  text: 'Try another search or state.',
  action: 'Clear filters',
};
