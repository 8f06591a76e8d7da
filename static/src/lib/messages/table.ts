/** Defines the texts of the host table. */

import { statusOfAlert } from '../alerts/colour';
import { isDormant } from '../alerts/recurrence';
import { levelOfNumber } from '../fleet/levels';
import { MAX_PICKED } from '../fleet/picked';
import type { Columns, Store } from '../fleet/store';
import * as format from '../format';
import type { AlertEntry, FleetItem, KindCounts } from '../generated';
import {
  isLabelColumn,
  isMetricColumn,
  labelOf,
  metricOf,
  SORT_SHORTCUTS,
  type FixedColumn,
  type HostColumn,
  type LabelColumn,
} from '../table/columns';
import { condition } from './alerts';
import { hosts, lastSeen, LEVEL_NAMES } from './common';
import { itemName, metricName } from './metrics';

/** The short column headings. `COLUMN_EXPLANATIONS` has the long ones. */
export const COLUMN_NAMES: Readonly<Record<FixedColumn, string>> = {
  name: 'Host',
  level: 'Status',
  usage: 'Usage',
  cpu: 'CPU',
  chart: 'Recent CPU',
  memory: 'Memory',
  swap: 'Swap',
  disk: 'Disk',
  full: 'Disk full in',
  load: 'Load',
  received: 'Net in',
  sent: 'Net out',
  temperature: 'Temp.',
  uptime: 'Uptime',
  age: 'Age',
  labels: 'Labels',
};

const COLUMN_EXPLANATIONS: Readonly<Record<FixedColumn, string>> = {
  name: 'Name of the host',
  level: 'Whether it is offline, has alerts, or something on it has failed',
  usage: 'Highest level of its CPU, memory, swap and disks',
  cpu: 'CPU in use, all cores together',
  chart: 'CPU over the last two minutes',
  memory: 'Memory in use',
  swap: 'Swap in use',
  disk: 'Fullest disk',
  full: 'Time until the first disk is full, at its recent rate of growth',
  load: 'Load average over one minute',
  received: 'Received per second, all interfaces',
  sent: 'Sent per second, all interfaces',
  temperature: 'Hottest sensor',
  uptime: 'Time since the host started',
  age: 'Time since the last sample was received',
  labels: 'Labels and tags',
};

export function heading(column: HostColumn | LabelColumn): string {
  if (isMetricColumn(column)) return metricName(metricOf(column));
  return isLabelColumn(column) ? labelOf(column) : COLUMN_NAMES[column];
}

/** Explains a column, and names the key that sorts by it if there is one. */
export function explanation(column: HostColumn | LabelColumn): string {
  if (isLabelColumn(column)) return 'A label of the host';
  if (isMetricColumn(column)) return metricOf(column);
  const key = SORT_SHORTCUTS.find((one) => one === column)?.[0]?.toUpperCase();
  return COLUMN_EXPLANATIONS[column] + (key === undefined ? '' : ` (key ${key})`);
}

export const showOnly = (term: string) => `Show only hosts with ${term}`;

export const PICKED = {
  label: 'Hosts to compare',
  pick: (host: string) => `Compare ${host}`,
  compare: (count: number) => `Compare ${hosts(count)}`,
  clear: 'Clear',
  status: (picked: readonly string[]) => {
    const names = picked.join(', ');
    if (picked.length === 1) return `Select another host to compare with ${names}`;
    return picked.length === MAX_PICKED ? `At most ${MAX_PICKED}: ${names}` : names;
  },
} as const;

export const TABLE_MENU = {
  label: 'Table options',
  download: 'Download these hosts as CSV',
  columns: 'Columns',
  reset: 'Reset columns',
  metric: 'Add a metric as a column',
  example: 'disk_free:/var',
  add: 'Add',
  full: (max: number) => `The table has room for ${max} metrics. Remove one first.`,
  hidden: (names: readonly string[]) => `No room for: ${names.join(', ')}.`,
} as const;

export const SORT = {
  label: 'Sort by',
  reverse: (direction: string) => `Reverse the order, now ${direction}`,
} as const;

export const TABLE_LABEL = 'Hosts';
export const TABLE_KEYS =
  'Arrow keys choose a host, Enter opens it, Space selects it for comparison, Tab reaches its menu, / searches.';

/** Shown in the row of a removed host while the order is frozen. */
export const HOST_REMOVED = 'This host was removed.';

export const PAST_ALERTS = 'Past alerts';
export const ACKNOWLEDGED = 'acknowledged';

export const thresholdNote = (threshold: number, isPending: boolean) =>
  `${isPending ? 'Beyond the alert threshold of' : 'Alert threshold:'} ${format.amount(threshold, '%')}`;

export const CHART_LABEL = 'Chart of recent CPU';
export const NOT_SENT = 'not reported';
export const NO_FORECAST = 'no forecast';
export const FULL_NOW = 'full now';

/** The button in a column heading, for screen readers. */
export function sortBy(column: HostColumn | LabelColumn, direction: string | undefined): string {
  // Begin with the visible heading, by which voice control finds the button.
  const name = `${heading(column)}: ${explanation(column)}, sort by it`;
  return direction === undefined ? name : `${name}, now ${direction}`;
}

/** When a sample was taken and received, in local time and in UTC. */
export function sampleTimes({ timestampMs, receivedMs }: Columns, index: number): string {
  const at = (timeMs = 0) => `${format.localTime(timeMs)} (${format.utcTime(timeMs)})`;
  return `Sampled ${at(timestampMs[index])}\nReceived ${at(receivedMs[index])}`;
}

export function upSince(bootedMs: number): string {
  return `Started ${format.localTime(bootedMs)} (${format.utcTime(bootedMs)})`;
}

/** The badge of a host whose earlier samples are arriving. */
export const BACK_FILLING = 'back-filling';

export function backFilling(samples: number | undefined): string {
  const count = samples === undefined ? '' : `, ${format.count(samples)} so far`;
  return `Samples taken while this host was disconnected are arriving now${count}. They fill its history; the values here stay current.`;
}

/** `Reboot required`, `Container db: unhealthy` */
export function itemProblem({ kind, name, text }: FleetItem, kinds: readonly KindCounts[]): string {
  const title = kinds.find((one) => one.kind === kind)?.item_title;
  return (title ? `${title} ${name}` : itemName(kind, name)) + (text ? `: ${text}` : '');
}

/** Names the resources that give a host its level of usage. */
export function usageCauses(store: Store, index: number): string | undefined {
  const level = levelOfNumber(store.columns.level[index]);
  if (level === undefined || level === 'LOW') return undefined;
  // The server omits `causes` if the CPU is the only cause of the host's level.
  const { causes = ['cpu'] } = store.info(index) ?? {};
  const names = causes.map((name) => metricName(name)).join(', ');
  return `${LEVEL_NAMES[level]} usage: ${names}. Levels are set in Settings > Thresholds.`;
}

/**
 * Lists a host's problems, worst first. `named` has descriptions of its failed items and warnings,
 * which replace their counts.
 */
export function hostProblems(
  store: Store,
  index: number,
  alerts: readonly AlertEntry[],
  serverNowMs: number,
  named: readonly string[] = [],
): string[] {
  if (store.status(index, serverNowMs) === 'paused') return [];
  if (store.freshness(index, serverNowMs) !== 'fresh')
    return [lastSeen(serverNowMs - (store.columns.receivedMs[index] ?? NaN))];
  const items = store.info(index)?.items;
  const rank = (alert: AlertEntry) => Number(statusOfAlert(alert) === 'warning');
  const raised = alerts.filter((alert) => !isDormant(alert)).sort((a, b) => rank(a) - rank(b));
  const counted = (['failed', 'warning', 'unknown'] as const).flatMap((word) => {
    if (!items?.[word] || raised.some(({ kind }) => kind === 'failed')) return [];
    return word !== 'unknown' && named.length > 0 ? named : `${items[word]} ${word}`;
  });
  return [...raised.map(condition), ...new Set(counted)];
}

export function printedCaption(
  printed: number,
  listed: number,
  filter: string | undefined,
  atMs: number,
): string {
  const first = printed < listed ? `The first ${format.count(printed)} of ` : '';
  const matching = filter === undefined ? '' : ` matching “${filter.trim()}”`;
  return `${first}${hosts(listed)}${matching}, ${format.localTime(atMs)}`;
}

/** `of 16 GiB` */
export function totalNote(totalBytes: number): string {
  return `of ${format.bytes(totalBytes).replace(/\.0\b/, '')}`;
}
