/** The words of the table of hosts. */

import { isDormant } from '../alerts/recurrence';
import {
  SORT_SHORTCUTS,
  isLabelColumn,
  isMetricColumn,
  labelOf,
  metricOf,
  type Column,
  type FixedColumn,
  type LabelColumn,
} from '../columns';
import { levelOfAlert } from '../alerts/colour';
import * as format from '../format';
import type { AlertEntry } from '../generated/AlertEntry';
import type { Info } from '../generated/Info';
import type { Grade } from '../levels';
import { MAX_PICKED } from '../picked';
import type { RowFigures } from '../row-figures';
import type { Freshness } from '../store';
import { FRESHNESS_WORDS, hosts, LEVEL_WORDS } from './common';
import { metricName } from './metrics';

/** Headings of the columns, short; `COLUMN_EXPLANATIONS` has the long ones. */
export const COLUMN_WORDS: Readonly<Record<FixedColumn, string>> = {
  name: 'Host',
  level: 'Level',
  cpu: 'CPU',
  chart: 'Recent CPU',
  memory: 'Memory',
  swap: 'Swap',
  disk: 'Disk',
  load: 'Load',
  received: 'Net in',
  sent: 'Net out',
  temperature: 'Temp.',
  uptime: 'Uptime',
  age: 'Age',
  labels: 'Labels',
};

export const COLUMN_EXPLANATIONS: Readonly<Record<FixedColumn, string>> = {
  name: 'Name of the host',
  level: 'Highest level of all its resources; offline or unknown without news',
  cpu: 'CPU in use, all cores together',
  chart: 'CPU over the last two minutes',
  memory: 'Memory in use',
  swap: 'Swap in use',
  disk: 'Fullest disk',
  load: 'Load average over one minute',
  received: 'Received per second, all interfaces',
  sent: 'Sent per second, all interfaces',
  temperature: 'Hottest sensor',
  uptime: 'Time since the host started',
  age: 'Time since the last sample was received',
  labels: 'Columns where there is room, else under the name',
};

export function heading(column: Column | LabelColumn): string {
  if (isMetricColumn(column)) return metricName(metricOf(column));
  return isLabelColumn(column) ? labelOf(column) : COLUMN_WORDS[column];
}

/** With the key that sorts by the column, if it has one. */
export function explanation(column: Column | LabelColumn): string {
  if (isLabelColumn(column)) return 'A label set at the tracker';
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
    if (picked.length === 1) return `Pick another host to compare with ${names}`;
    return picked.length === MAX_PICKED ? `At most ${MAX_PICKED}: ${names}` : names;
  },
} as const;

export const COLUMN_MENU = {
  name: 'Columns',
  label: 'Choose columns',
  reset: 'Reset columns',
  metric: 'Add any metric',
  example: 'disk_free:/var',
  add: 'Add',
  full: (most: number) => `The table has room for ${most} metrics. Remove one first.`,
  hidden: (names: readonly string[]) => `Hidden for lack of room: ${names.join(', ')}.`,
} as const;

export const SORT = {
  label: 'Sort by',
  reverse: (direction: string) => `Reverse the order, now ${direction}`,
} as const;

export const TABLE_LABEL = 'Hosts';
export const TABLE_KEYS =
  'Arrow keys choose a host, Enter opens it, Space picks it to compare, / filters.';

/** In the row of a removed host while the order is held. */
export const HOST_REMOVED = 'This host was removed.';

export const CHART_LABEL = 'Chart of recent CPU';
export const NOT_SENT = 'not sent';
/** Of a host whose CPU has a level, but no percentage. */
export const UNKNOWN = 'unknown';

/** The button in a column heading, for screen readers. */
export function sortBy(column: Column | LabelColumn, direction: string | undefined): string {
  // Begins with the visible word, by which voice control finds the button.
  const name = `${heading(column)}: ${explanation(column)}, sort by it`;
  return direction === undefined ? name : `${name}, now ${direction}`;
}

/** When a sample was taken and received, in local time and in UTC. */
export function sampleTimes(timestampMs: number, receivedMs: number): string {
  const at = (timeMs: number) => `${format.localTime(timeMs)} (${format.utcTime(timeMs)})`;
  return `Sampled ${at(timestampMs)}\nReceived ${at(receivedMs)}`;
}

export function upSince(bootedMs: number): string {
  return `Started ${format.localTime(bootedMs)} (${format.utcTime(bootedMs)})`;
}

/** About a host that is not fresh; empty when it is. */
export function hostSilence(freshness: Freshness, silenceMs: number, intervalMs: number): string {
  if (freshness === 'fresh') return '';
  const fact = `No sample from this host for ${format.age(silenceMs)}; one is due every ${format.duration(intervalMs)}.`;
  return freshness === 'late'
    ? fact
    : `${fact} Check that the host and its tracker are running and can reach the broker.`;
}

/** The badge of a host whose earlier samples are arriving. */
export const BACK_FILLING = 'back-filling';

export function backFilling(samples: number | undefined): string {
  const count = samples === undefined ? '' : `, ${format.count(samples)} so far`;
  return `Samples taken while this host was disconnected are arriving now${count}. They fill its history; the values here stay current.`;
}

/** Which resources put a host at its level, when that is not the CPU alone: `disk /`. */
export function causes(info: Info, alerts: readonly AlertEntry[] = []): string {
  const alerted = alerts
    .filter((alert) => !isDormant(alert))
    .flatMap((alert) => (levelOfAlert(alert) && alert.resource) ?? []);
  return [...new Set([...alerted, ...(info.causes ?? [])])]
    .map((cause) => cause.replace(':', ' '))
    .join(', ');
}

/** A row on paper. */
export function printedCells(
  row: RowFigures,
  grade: Grade,
  freshness: Freshness,
  alerts: number,
  silenceMark: string,
  serverNowMs: number,
): Record<FixedColumn, string> {
  const write = (value: number, how = format.percentage) =>
    Number.isNaN(value) ? '–' : how(value);
  const level = [
    LEVEL_WORDS[grade],
    row.info && causes(row.info),
    freshness === 'late' && FRESHNESS_WORDS.late,
    alerts > 0 && `${alerts} ${alerts === 1 ? 'alert' : 'alerts'}`,
    silenceMark,
  ];
  return {
    name: row.name,
    level: level.filter(Boolean).join(', '),
    cpu: write(row.cpu),
    chart: '',
    memory: write(row.memory),
    swap: write(row.swap),
    disk: write(row.disk),
    load: write(row.load, format.load),
    received: write(row.receivedBps, format.rate),
    sent: write(row.transmittedBps, format.rate),
    temperature: write(row.temperature, format.temperature),
    uptime: write(row.timestampMs - (row.info?.booted_ms ?? NaN), format.age),
    age: write(serverNowMs - row.receivedMs, format.age),
    labels: row.labels,
  };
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
export function ofBytes(totalBytes: number): string {
  return `of ${format.bytes(totalBytes).replace(/\.0\b/, '')}`;
}
