/** The columns of the table, their widths, and how the table is sorted by them. */

import { COMPARED } from './filter';
import type { Columns } from './store';

export const COLUMNS = [
  'name',
  'level',
  'cpu',
  'chart',
  'memory',
  'swap',
  'disk',
  'load',
  'received',
  'sent',
  'temperature',
  'uptime',
  'age',
  'labels',
] as const;
export type Column = (typeof COLUMNS)[number];

/** The column of one label. Choosing `labels` shows as many of them as have room. */
export type LabelColumn = `label:${string}`;

export const labelColumn = (name: string): LabelColumn => `label:${name}`;
export const labelOf = (column: LabelColumn): string => column.slice('label:'.length);
export const isLabelColumn = (text: string): text is LabelColumn => text.startsWith('label:');

/** The first letter of each is a key that sorts by it. */
export const SORT_SHORTCUTS = ['cpu', 'memory', 'disk'] as const;

/** What a list can be sorted by. */
export type SortKey = Exclude<Column, 'chart'> | LabelColumn;
export type Direction = 'ascending' | 'descending';

export const DEFAULT_COLUMNS: readonly Column[] = [
  'name',
  'level',
  'cpu',
  'chart',
  'memory',
  'disk',
  'load',
  'received',
  'age',
  'labels',
];

/** Least width of each column in rem, and its share of the width that is left. */
export const WIDTHS: Readonly<Record<Column, { readonly least: number; readonly share: number }>> =
  {
    name: { least: 8, share: 12 },
    level: { least: 5.5, share: 5 },
    cpu: { least: 4.8, share: 4 },
    chart: { least: 6, share: 24 },
    memory: { least: 8.5, share: 6 },
    swap: { least: 4.5, share: 3 },
    disk: { least: 4.8, share: 4 },
    load: { least: 3.5, share: 1 },
    received: { least: 5.5, share: 1 },
    sent: { least: 5.5, share: 1 },
    temperature: { least: 4, share: 1 },
    uptime: { least: 4.5, share: 1 },
    age: { least: 4, share: 1 },
    labels: { least: 9, share: 14 },
  };

/** Where the store has the figures of a column; the other columns are sorted in their own way. */
export const SORT_COLUMN: Readonly<Partial<Record<SortKey, keyof Columns>>> = COMPARED;

export function isSortKey(text: string | undefined): text is SortKey {
  return isColumn(text) ? text !== 'chart' : isLabelColumn(text ?? '');
}

function isColumn(text: string | undefined): text is Column {
  return (COLUMNS as readonly (string | undefined)[]).includes(text);
}

/** The direction that puts the hosts with the most load or trouble first. */
export function firstDirection(key: SortKey): Direction {
  return key === 'name' || key === 'uptime' || key.startsWith('label') ? 'ascending' : 'descending';
}

/** Reads columns from the address; the name always comes first. Without a known column: the default. */
export function parseColumns(text: string | undefined): readonly Column[] {
  const named = new Set((text ?? '').split(','));
  const chosen = COLUMNS.filter((column) => column === 'name' || named.has(column));
  return text === undefined || chosen.length === 1 ? DEFAULT_COLUMNS : chosen;
}

/** Writes columns for the address; `undefined` for the default. */
export function formatColumns(columns: readonly Column[]): string | undefined {
  const chosen = COLUMNS.filter((column) => column === 'name' || columns.includes(column));
  const text = chosen.join(',');
  return text === DEFAULT_COLUMNS.join(',') ? undefined : text;
}

/** The columns that fit into a width, in rem: the least important are left out first. */
export function fitting(columns: readonly Column[], widthRem: number, gapRem: number): Column[] {
  const fits: Column[] = [];
  let taken = 0;
  for (const column of BY_IMPORTANCE.filter((one) => columns.includes(one))) {
    taken += WIDTHS[column].least + gapRem;
    if (taken - gapRem > widthRem && fits.length > 0) break;
    fits.push(column);
  }
  return columns.filter((column) => fits.includes(column));
}

/** The most important first. */
const BY_IMPORTANCE: readonly Column[] = [
  'name',
  'level',
  'cpu',
  'memory',
  'age',
  'disk',
  'load',
  'chart',
  'received',
  'sent',
  'temperature',
  'swap',
  'uptime',
  'labels',
];
