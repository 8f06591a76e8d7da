/** Defines the host table's columns, their widths and their sort directions. */

import { COMPARED } from '../filter/filter';
import type { Columns } from '../fleet/store';

/** The columns that every table can have. `level` is the status: saved URLs use that name. */
export const COLUMNS = [
  'name',
  'level',
  'usage',
  'cpu',
  'memory',
  'swap',
  'disk',
  'full',
  'chart',
  'load',
  'received',
  'sent',
  'temperature',
  'uptime',
  'age',
  'labels',
] as const;
export type FixedColumn = (typeof COLUMNS)[number];

/** The column of any metric, whose values the server sends on request. */
export type MetricColumn = `metric:${string}`;
export type HostColumn = FixedColumn | MetricColumn;

export const metricColumn = (name: string): MetricColumn => `metric:${name}`;
export const metricOf = (column: MetricColumn): string => column.slice('metric:'.length);
export const isMetricColumn = (text: string): text is MetricColumn => /^metric:./s.test(text);

/**
 * The maximum number of metric columns. More would not fit. The server also limits the number of
 * extra metrics, and the filter needs a share of them.
 */
export const MAX_METRIC_COLUMNS = 8;

/** The column of one label. The column `labels` expands to as many of these as fit. */
export type LabelColumn = `label:${string}`;

export const labelColumn = (name: string): LabelColumn => `label:${name}`;
export const labelOf = (column: LabelColumn): string => column.slice('label:'.length);
export const isLabelColumn = (text: string): text is LabelColumn => text.startsWith('label:');

/** Whether a column shows a percentage with a bar. */
export const isUsage = (column: string): column is 'cpu' | 'memory' | 'swap' | 'disk' =>
  ['cpu', 'memory', 'swap', 'disk'].includes(column);

/** Whether a column shows a plain value, which is aligned to the right. */
export const isNumber = (column: string): boolean =>
  !isUsage(column) &&
  !isLabelColumn(column) &&
  !['name', 'level', 'usage', 'chart'].includes(column);

/** The columns that have a sort shortcut, which is their first letter. */
export const SORT_SHORTCUTS = ['cpu', 'memory', 'disk'] as const;

/** What a list can be sorted by. */
export type SortKey = Exclude<HostColumn, 'chart'> | LabelColumn;
export type Direction = 'ascending' | 'descending';

export const DEFAULT_COLUMNS: readonly HostColumn[] = [
  'name',
  'level',
  'cpu',
  'memory',
  'disk',
  'chart',
  'labels',
];

/** The default columns on a phone, where a card fits three values in a line. */
export const CARD_COLUMNS = DEFAULT_COLUMNS.filter((one) => one !== 'chart');

/** A column's minimum width in rem, and its share of the remaining width. */
interface Width {
  readonly min: number;
  readonly share: number;
}

const BAR: Width = { min: 7.5, share: 14 };

export const WIDTHS: Readonly<Record<FixedColumn, Width>> = {
  name: { min: 8, share: 13.5 },
  level: { min: 6.2, share: 0 },
  usage: { min: 5.2, share: 2 },
  cpu: BAR,
  chart: { min: 5, share: 5 },
  memory: BAR,
  swap: BAR,
  disk: BAR,
  full: { min: 7.5, share: 1 },
  load: { min: 3, share: 1 },
  received: { min: 5, share: 1 },
  sent: { min: 5.5, share: 1 },
  temperature: { min: 4, share: 1 },
  uptime: { min: 4.5, share: 1 },
  age: { min: 4, share: 1 },
  labels: { min: 9, share: 14 },
};

export const widthOfColumn = (column: HostColumn): Width =>
  isMetricColumn(column) ? { min: 7.5, share: 4 } : WIDTHS[column];

/** The store's array for each column that has one. `sort.ts` handles the other columns itself. */
export const SORT_COLUMN: Readonly<Partial<Record<SortKey, keyof Columns>>> = {
  ...COMPARED,
  usage: 'level',
};

export function isSortKey(text: string | undefined): text is SortKey {
  return isColumn(text) ? text !== 'chart' : isLabelColumn(text ?? '');
}

function isColumn(text: string | undefined): text is HostColumn {
  return COLUMNS.some((column) => column === text) || isMetricColumn(text ?? '');
}

/** The direction that puts the hosts with the most load or trouble first. */
export function firstDirection(key: SortKey): Direction {
  return ['name', 'uptime', 'full'].includes(key) || key.startsWith('label')
    ? 'ascending'
    : 'descending';
}

/**
 * In lists that older versions saved, `level` stands for status and usage together. A list that has
 * the status alone therefore says so.
 */
const NO_USAGE = 'no-usage';

/**
 * Parses the columns in a URL. The name always comes first. Without a known column, returns
 * `defaults`.
 */
export function parseColumns(
  text: string | undefined,
  defaults = DEFAULT_COLUMNS,
): readonly HostColumn[] {
  const named = (text ?? '').split(',').map((one) => one.replace(/%2C|%25/g, decodeURIComponent));
  if (named.includes('level') && !named.includes(NO_USAGE)) named.push('usage');
  const chosen = inOrder(named);
  return text === undefined || chosen.length === 1 ? defaults : chosen;
}

/**
 * Sorts columns into their fixed order. Metric columns follow the other values, in the order
 * chosen.
 */
function inOrder(named: readonly string[]): HostColumn[] {
  const metrics = [...new Set(named)].filter(isMetricColumn).slice(0, MAX_METRIC_COLUMNS);
  return COLUMNS.flatMap((column) => [
    ...(column === 'age' ? metrics : []),
    ...(column === 'name' || named.includes(column) ? [column] : []),
  ]);
}

/** Formats columns for the URL; `undefined` for the default columns. */
export function formatColumns(
  columns: readonly HostColumn[],
  defaults = DEFAULT_COLUMNS,
): string | undefined {
  // Escape commas, which separate the columns but can also occur in a metric's name.
  const isStatusAlone = columns.includes('level') && !columns.includes('usage');
  const text = [...inOrder(columns), ...(isStatusAlone ? [NO_USAGE] : [])]
    .map((column) => column.replace(/[,%]/g, encodeURIComponent))
    .join(',');
  return inOrder(columns).join() === defaults.join() ? undefined : text;
}

/** The columns that fit into a width, in rem: the least important are left out first. */
export function fitting(
  columns: readonly HostColumn[],
  widthRem: number,
  gapRem: number,
): HostColumn[] {
  const fits: HostColumn[] = [];
  let taken = 0;
  // Metric columns rank high, because the user has explicitly added them.
  const byImportance = BY_IMPORTANCE.toSpliced(2, 0, ...columns.filter(isMetricColumn));
  for (const column of byImportance.filter((one) => columns.includes(one))) {
    taken += widthOfColumn(column).min + gapRem;
    if (taken - gapRem > widthRem && fits.length > 0) break;
    fits.push(column);
  }
  return columns.filter((column) => fits.includes(column));
}

/** The most important first. */
const BY_IMPORTANCE: readonly HostColumn[] = [
  'name',
  'level',
  'cpu',
  'memory',
  'disk',
  'full',
  'usage',
  'age',
  'load',
  'chart',
  'received',
  'sent',
  'temperature',
  'swap',
  'uptime',
  'labels',
];
